namespace ReplicatedState.Runtime.Groups;

/// <summary>How much was applied since the group's last snapshot, and how large that one was.</summary>
internal sealed class SnapshotBacklog(long nowMs)
{
    private long _entries;
    private (long Entries, long Bytes, long ApplyUs, long AtMs) _before;

    /// <summary>The size of the entries that were applied since.</summary>
    public long Bytes { get; private set; }

    /// <summary>The time that they took, and that a restart would take to replay them.</summary>
    public long ApplyUs { get; private set; }

    /// <summary>The size of the last snapshot; 0 before the first.</summary>
    public long SnapshotBytes { get; private set; }

    /// <summary>When the first of these entries was applied. Without one, the time of the snapshot or of the group's opening.</summary>
    /// <remarks>If idle time counted, the first entry after it would make all replicas overdue, and they would pause together.</remarks>
    public long SinceMs { get; private set; } = nowMs;

    /// <summary>How many entries like those before the last snapshot are as large as that snapshot.</summary>
    public ulong SnapshotInEntries { get; private set; }

    /// <summary>The average time of the entries before the last snapshot.</summary>
    public double EarlierEntryUs => (double)_before.ApplyUs / Math.Max(1, _before.Entries);

    /// <summary>Entries were applied.</summary>
    public void Add(long entries, long bytes, long applyUs, long nowMs)
    {
        if (_entries == 0 && entries > 0)
            SinceMs = nowMs;
        (_entries, Bytes, ApplyUs) = (_entries + entries, Bytes + bytes, ApplyUs + applyUs);
    }

    /// <summary>A snapshot was taken or installed.</summary>
    public void Reset(long snapshotBytes, long nowMs)
    {
        SnapshotInEntries = (ulong)((double)snapshotBytes * _entries / Math.Max(1, Bytes));
        _before = (_entries, Bytes, ApplyUs, SinceMs);
        (_entries, Bytes, ApplyUs) = (0, 0, 0);
        SnapshotBytes = snapshotBytes;
        SinceMs = nowMs;
    }

    /// <summary>The last snapshot wasn't written, so the log before it counts again. Its size stays known.</summary>
    public void Restore() => (_entries, Bytes, ApplyUs, SinceMs) =
        (_entries + _before.Entries, Bytes + _before.Bytes, ApplyUs + _before.ApplyUs, _before.AtMs);
}
