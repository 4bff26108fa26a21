using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Limits the uncommitted bytes of all groups that a shard leads. At the limit, they take turns. Owned by the shard.</summary>
/// <remarks>
/// The groups share disks and links. Each has a least limit of its own, and may append one command of any size, which adds up.
/// </remarks>
internal sealed class CommitTurns(NodeContext node)
{
    private readonly Queue<GroupId> _line = new();
    private readonly HashSet<GroupId> _inLine = [];
    private GroupId? _served;

    /// <summary>The limit for all groups.</summary>
    public CommitLimit Limit { get; } = new(node);

    /// <summary>Lowers the rate of all groups while a voter catches up over their links.</summary>
    public Headroom Headroom { get; } = new(node);

    /// <summary>The number of groups whose bytes count in <see cref="Limit"/>.</summary>
    public int BusyGroups { get; set; }

    /// <summary>The bytes that a group may append now.</summary>
    /// <param name="group">The group.</param>
    /// <param name="ownBytes">Its uncommitted bytes.</param>
    /// <param name="wantedBytes">The bytes of all its waiting commands.</param>
    /// <param name="nowMs">The time.</param>
    public long RoomFor(GroupId group, long ownBytes, long wantedBytes, long nowMs)
    {
        // Groups with a light load share a reserve beyond the limit, so that they don't wait for the turns of flooded ones.
        if (ownBytes + wantedBytes <= Limit.BytesMax / 8 / (BusyGroups + 1) && !IsInLine(group) && HeadroomAt(nowMs) > 0)
            return wantedBytes;
        return _line.Count == 0 || group == _served ? Math.Min(RoomAt(nowMs), Limit.BytesMax / (_line.Count + 1)) : 0;
    }

    /// <summary>Whether a group waits for its turn.</summary>
    public bool IsInLine(GroupId group) => _inLine.Contains(group);

    /// <summary>Puts a group at the end of the line, unless it has a place.</summary>
    public void Join(GroupId group)
    {
        if (_inLine.Add(group))
            _line.Enqueue(group);
    }

    /// <summary>Takes the first group out of the line if there is room. Its turn lasts until the next call.</summary>
    public GroupId? Next(long nowMs)
    {
        _served = _line.Count > 0 && RoomAt(nowMs) > 0 ? _line.Dequeue() : null;
        if (_served is { } group)
            _inLine.Remove(group);
        return _served;
    }

    /// <summary>Comes after the ticks of the groups.</summary>
    public void OnTick(long nowMs)
    {
        if (Headroom.IsDue(nowMs))
            Headroom.Judge(nowMs);
    }

    private long RoomAt(long nowMs) => Math.Min(Limit.Room, HeadroomAt(nowMs));

    private long HeadroomAt(long nowMs) => Headroom.RoomFor(Limit.MsFor(1, nowMs), nowMs);
}
