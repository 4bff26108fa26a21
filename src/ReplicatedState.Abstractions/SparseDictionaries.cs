namespace ReplicatedState;

/// <summary>A dictionary keeps the room of its peak, which adds up over hundreds of machines.</summary>
internal static class SparseDictionaries
{
    private const int KeptCapacityMax = 512;

    /// <summary>Frees the room of a dictionary that is mostly empty. It leaves enough that a steady size allocates nothing.</summary>
    public static void ShrinkIfSparse<TKey, TValue>(this Dictionary<TKey, TValue> dictionary)
        where TKey : notnull
    {
        if (dictionary.Capacity > KeptCapacityMax && dictionary.Count < dictionary.Capacity / 8)
            dictionary.TrimExcess(2 * dictionary.Count);
    }
}
