using ReplicatedState.Consensus;

namespace ReplicatedState.Storage.ZoneTree;

/// <summary>
/// The part of a group's log that the store keeps in memory: its bounds, its hard state and its snapshot's metadata. Written by the storage
/// thread, read by any thread.
/// </summary>
internal sealed class GroupLog(GroupId group, int slot)
{
    // A position consists of two words. With a single reference, readers always get a matching pair.
    private volatile StrongPosition _base = new(default);
    private ulong _lastIndex;
    private int _lastRowBytes;
    private (int Bytes, ulong LastIndex) _largeRows;

    public GroupId Group => group;

    public int Slot => slot;

    public HardState HardState { get; set; }

    public SnapshotMeta Snapshot { get; set; } = SnapshotMeta.None;

    /// <summary>The position before the first entry.</summary>
    public LogPosition Base
    {
        get => _base.Value;
        set => _base = new StrongPosition(value);
    }

    /// <summary>The index of the last entry; the base's index if there are no entries.</summary>
    public ulong LastIndex
    {
        get => Volatile.Read(ref _lastIndex);
        set => Volatile.Write(ref _lastIndex, value);
    }

    /// <summary>The entries that were compacted since the last merge began. Storage thread only, like all that follows.</summary>
    public ulong CompactedEntries { get; set; }

    /// <summary>The last index when the newest segment was frozen. A merge sees the log as it was then.</summary>
    public ulong FrozenThrough { get; private set; }

    /// <summary>The size of the entry that was appended last by then.</summary>
    public int LastFrozenRowBytes { get; private set; }

    /// <summary>Whether entries were appended that no merge has begun with.</summary>
    public bool HasUnmergedRows { get; set; }

    /// <summary>The moving average of the entries' sizes.</summary>
    public double RowBytes { get; private set; }

    /// <summary>The size of the largest row above two blocks; 0 once all of them are compacted.</summary>
    public int LargeRowBytes => _largeRows.LastIndex > Base.Index ? _largeRows.Bytes : 0;

    /// <summary>The rows that describe this log in slot 0.</summary>
    public int OwnRows => 1 + (HardState == default ? 0 : 1) + (ReferenceEquals(Snapshot, SnapshotMeta.None) ? 0 : 1);

    public void OnAppended(ulong index, int rowBytes)
    {
        RowBytes += (rowBytes - RowBytes) / (index - Base.Index);
        if (rowBytes > 2 * PartBudget.BlockBytesMin)
            _largeRows = (Math.Max(LargeRowBytes, rowBytes), index);
        (LastIndex, _lastRowBytes) = (index, rowBytes);
    }

    public void OnFrozen() => (FrozenThrough, LastFrozenRowBytes) = (LastIndex, _lastRowBytes);

    private sealed class StrongPosition(LogPosition value)
    {
        public LogPosition Value => value;
    }
}
