namespace ReplicatedState.Consensus;

/// <summary>Frees the room of nearly empty collections. Small ones keep it, so that a light load allocates nothing.</summary>
internal static class Excess
{
    public const int KeptItems = 64;

    public static void Trim<T>(List<T> list)
    {
        if (list is { Count: <= KeptItems / 4, Capacity: > KeptItems })
            list.TrimExcess();
    }

    public static void Trim<T>(Queue<T> queue)
    {
        if (queue is { Count: <= KeptItems / 4, Capacity: > KeptItems })
            queue.TrimExcess();
    }
}
