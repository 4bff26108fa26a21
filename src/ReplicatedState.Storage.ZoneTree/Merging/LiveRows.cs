namespace ReplicatedState.Storage.ZoneTree;

/// <summary>Numbers the rows that a merge will leave, in the order of their keys: the store's own, then the entries of each log.</summary>
internal sealed class LiveRows
{
    private readonly List<Log> _bySlot;

    /// <param name="ownRows">How many rows slot 0 has. Their bytes aren't counted.</param>
    /// <param name="logs">The logs, in any order.</param>
    public LiveRows(int ownRows, IEnumerable<GroupLog> logs)
    {
        _bySlot = [new Log(0, ownRows, FirstIndex: 0, RowBytes: 0, BytesBefore: 0)];
        foreach (GroupLog log in logs.OrderBy(static log => log.Slot))
        {
            while (_bySlot.Count < log.Slot)
                _bySlot.Add(new Log(Count, Count, FirstIndex: 0, RowBytes: 0, Bytes));
            long rows = Math.Max(0, (long)log.FrozenThrough - (long)log.Base.Index);
            _bySlot.Add(new Log(
                Count, Count + rows, (long)log.Base.Index + 1, (long)log.RowBytes, Bytes, log.HasUnmergedRows, log.LastFrozenRowBytes));
            LargeRowBytes = Math.Max(LargeRowBytes, log.LargeRowBytes);
        }
    }

    public IReadOnlyList<Log> Logs => _bySlot;

    /// <inheritdoc cref="GroupLog.LargeRowBytes"/>
    public int LargeRowBytes { get; }

    public long Count => _bySlot[^1].End;

    /// <summary>An estimate, like all sizes here: each row counts with the average of its log.</summary>
    public long Bytes => _bySlot[^1].BytesBefore + _bySlot[^1].Bytes;

    /// <summary>A merge takes its segments later, on its own thread. A group that is new by then counts as empty.</summary>
    public Log LogOf(long key) =>
        LogKey.SlotOf(key) < _bySlot.Count ? _bySlot[LogKey.SlotOf(key)] : new Log(Count, Count, FirstIndex: 0, RowBytes: 0, Bytes);

    /// <summary>The logs that may have rows from one number up to, but without, another.</summary>
    public IEnumerable<Log> LogsBetween(long start, long end)
    {
        int slot = 0;
        for (int last = _bySlot.Count - 1; slot < last;)
        {
            int middle = (slot + last) / 2;
            (slot, last) = _bySlot[middle].End <= start ? (middle + 1, last) : (slot, middle);
        }

        while (slot < _bySlot.Count && _bySlot[slot].Start < end)
            yield return _bySlot[slot++];
    }

    /// <summary>The rows before the key of an entry, which needn't be live itself.</summary>
    public long CountBefore(long key)
    {
        Log log = LogOf(key);
        return Math.Clamp(log.Start + (long)LogKey.IndexOf(key) - log.FirstIndex, log.Start, log.End);
    }

    /// <summary>The size of the rows before the key of an entry.</summary>
    public long BytesBefore(long key)
    {
        Log log = LogOf(key);
        return log.BytesBefore + ((CountBefore(key) - log.Start) * log.RowBytes);
    }

    /// <summary>The rows of one slot: from number <paramref name="Start"/> up to, but without, <paramref name="End"/>.</summary>
    public readonly record struct Log(
        long Start, long End, long FirstIndex, long RowBytes, long BytesBefore, bool IsWritten = false, int LastRowBytes = 0)
    {
        public long Bytes => (End - Start) * RowBytes;
    }
}
