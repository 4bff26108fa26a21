namespace ReplicatedState.Storage.ZoneTree;

/// <summary>
/// The first live index of each slot. ZoneTree treats all rows below it as deleted, so that compaction needn't write anything for each of
/// them.
/// </summary>
/// <remarks>
/// An index is published only after the row with the new base is durable. A merge removes deleted rows permanently, and after a crash, the
/// log with the old base must still have all its entries. ZoneTree's merge thread and readers read the indexes while the storage thread
/// publishes them.
/// </remarks>
internal sealed class Prefixes
{
    private volatile ulong[] _firstLive = new ulong[64];

    /// <summary>Marks all rows of a slot below an index as deleted. Storage thread only.</summary>
    public void Publish(int slot, ulong firstLive)
    {
        ulong[] current = _firstLive;
        if (slot >= current.Length)
        {
            Array.Resize(ref current, Math.Max(slot + 1, current.Length * 2));
            current[slot] = firstLive;
            _firstLive = current;
            return;
        }

        Volatile.Write(ref current[slot], firstLive);
    }

    /// <summary>
    /// Whether all rows from the first to the last key are deleted. If so, a merge drops this part of a segment without reading it.
    /// </summary>
    public bool IsRangeDeleted(in long firstKey, in byte[] firstValue, in long lastKey, in byte[] lastValue) =>
        LogKey.SlotOf(firstKey) == LogKey.SlotOf(lastKey) && IsBelow(lastKey);

    /// <summary>Whether the key is that of a compacted entry.</summary>
    public bool IsBelow(long key)
    {
        ulong[] firstLive = _firstLive;
        int slot = LogKey.SlotOf(key);
        return slot != 0 && slot < firstLive.Length && LogKey.IndexOf(key) < Volatile.Read(ref firstLive[slot]);
    }
}
