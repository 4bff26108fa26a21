namespace ReplicatedState.Runtime.Groups;

/// <summary>How much was applied since the group's last snapshot, and how large that one was.</summary>
internal sealed class SnapshotBacklog(long nowMs)
{
    private long _entries;
    private (long Entries, long Bytes, long AtMs) _before;

    /// <summary>The size of the entries that were applied since.</summary>
    public long Bytes { get; private set; }

    /// <summary>The size of the last snapshot; 0 before the first.</summary>
    public long SnapshotBytes { get; private set; }

    /// <summary>When the last snapshot was taken or installed; at first, when the group was opened.</summary>
    public long SnapshotAtMs { get; private set; } = nowMs;

    /// <summary>How many entries like those before the last snapshot are as large as that snapshot.</summary>
    public ulong SnapshotInEntries { get; private set; }

    /// <summary>Entries were applied.</summary>
    public void Add(long entries, long bytes) => (_entries, Bytes) = (_entries + entries, Bytes + bytes);

    /// <summary>A snapshot was taken or installed.</summary>
    public void Reset(long snapshotBytes, long nowMs)
    {
        SnapshotInEntries = (ulong)((double)snapshotBytes * _entries / Math.Max(1, Bytes));
        _before = (_entries, Bytes, SnapshotAtMs);
        (_entries, Bytes) = (0, 0);
        SnapshotBytes = snapshotBytes;
        SnapshotAtMs = nowMs;
    }

    /// <summary>The last snapshot wasn't written, so the log before it counts again. Its size stays known.</summary>
    public void Restore()
    {
        Add(_before.Entries, _before.Bytes);
        SnapshotAtMs = _before.AtMs;
    }
}
