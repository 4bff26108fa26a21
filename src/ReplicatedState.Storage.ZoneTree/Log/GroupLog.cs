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

    private sealed class StrongPosition(LogPosition value)
    {
        public LogPosition Value => value;
    }

    /// <summary>The entries that were compacted since the last merge began. Storage thread only.</summary>
    public ulong CompactedEntries { get; set; }
}
