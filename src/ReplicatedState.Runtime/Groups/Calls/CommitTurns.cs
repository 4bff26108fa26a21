using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Limits the uncommitted bytes of all groups that a node leads. At the limit, they take turns. Any shard.</summary>
/// <remarks>
/// The groups share disks and links. Each has a least limit of its own, and may append one command of any size, which adds up. Limits of
/// single shards would add up too, and none of them would know the capacity. Only changes take the lock, so shards that
/// append at the same moment can each take the same room.
/// </remarks>
internal sealed class CommitTurns(NodeContext node)
{
    private readonly Lock _gate = new();
    private readonly CommitLimit _limit = new(node);
    private readonly LinkHeadroom _headroom = new(node);
    private readonly LinkedList<Place> _line = [];

    /// <summary>The groups whose bytes count in the limit.</summary>
    private readonly HashSet<Place> _busy = [];

    /// <summary>The latest time that a shard has brought. Each reads the clock when its turn begins.</summary>
    private long _nowMs;

    /// <summary>When the shard of the first group in line was woken for it; null if it wasn't.</summary>
    private long? _calledAtMs;

    private long _tickets;

    /// <inheritdoc cref="CommitLimit.Bytes"/>
    public long Bytes => _limit.Bytes;

    /// <summary>Whether the rate of all groups is lowered, so that a voter catches up over their links.</summary>
    public bool KeepsHeadroom => _headroom.IsKept;

    /// <inheritdoc cref="CommitLimit.MsFor"/>
    public double MsFor(long bytes, long nowMs) => _limit.MsFor(bytes, nowMs);

    /// <summary>The bytes that a group may append now.</summary>
    /// <param name="place">The group's place.</param>
    /// <param name="ownBytes">Its uncommitted bytes.</param>
    /// <param name="wantedBytes">The bytes of all its waiting commands.</param>
    /// <param name="nowMs">The time.</param>
    public long RoomFor(Place place, long ownBytes, long wantedBytes, long nowMs)
    {
        // At an earlier time than that of Next, a group could get one turn after another and no room.
        nowMs = Math.Max(nowMs, Volatile.Read(ref _nowMs));

        // Groups with a light load share a reserve beyond the limit, so that they don't wait for the turns of flooded ones.
        if (ownBytes + wantedBytes <= _limit.BytesMax / 8 / (_busy.Count + 1) && !place.IsInLine && _headroom.RoomAt(nowMs) > 0)
            return wantedBytes;
        int waiting = _line.Count;
        return waiting == 0 || place.HasTurn ? Math.Min(RoomAt(nowMs), _limit.BytesMax / (waiting + 1)) : 0;
    }

    /// <summary>Puts a group at the end of the line, unless it is in it.</summary>
    public void Join(Place place)
    {
        lock (_gate)
        {
            if (place.IsInLine)
                return;
            place.Ticket = ++_tickets;
            _line.AddLast(place.Node);
        }
    }

    /// <summary>Takes a shard's first group out of the line if there is room for it. Otherwise wakes the shard that is next.</summary>
    public Place? Next(Shard asking, long nowMs)
    {
        if (_line.Count == 0)
            return null;
        Place? first;
        lock (_gate)
        {
            _nowMs = Math.Max(_nowMs, nowMs);
            if (_nowMs - _calledAtMs > node.Options.Raft.TickMs && _line.First!.Value.Shard is var late && late != asking)
                Dismiss(late);
            if ((first = _line.First?.Value) is null || RoomAt(_nowMs) <= 0)
            {
                _calledAtMs = null;
                return null;
            }

            if (FirstWithRoom(asking) is { } own)
            {
                _line.Remove(own.Node);
                _calledAtMs = own == first ? null : _calledAtMs;
                return own;
            }

            _calledAtMs ??= _nowMs;
        }

        first.Shard.Wake();
        return null;
    }

    /// <inheritdoc cref="CommitLimit.OnAppended"/>
    public CommitLimit.Start OnAppended(Place place, long bytes, long nowMs)
    {
        lock (_gate)
        {
            _nowMs = Math.Max(_nowMs, nowMs);
            _headroom.OnAppended(bytes, _nowMs);
            CommitLimit.Start start = _limit.OnAppended(bytes, _nowMs);
            if (_busy.Add(place))
                place.OverdueAtMs = _nowMs + _limit.OverdueMs;
            place.Bytes += bytes;
            return start;
        }
    }

    /// <summary>Learns from the commit of a batch, after which its group has so many uncommitted bytes left.</summary>
    public void OnCommitted(Place place, in CommitLimit.Start start, long bytes, long leftBytes, long nowMs)
    {
        lock (_gate)
        {
            _nowMs = Math.Max(_nowMs, nowMs);
            _limit.OnCommitted(start, bytes, _nowMs);
            place.OverdueAtMs = _nowMs + _limit.OverdueMs;
            CountAtMost(place, leftBytes);
        }
    }

    /// <summary>Frees the room of all bytes of a group.</summary>
    public void Release(Place place)
    {
        lock (_gate)
            CountAtMost(place, 0);
    }

    /// <inheritdoc cref="LinkHeadroom.Add"/>
    public void AddLag(RaftId voter, double bytes, double bytesPerMs)
    {
        lock (_gate)
            _headroom.Add(voter, bytes, bytesPerMs);
    }

    /// <summary>A shard has ticked, and has counted its groups' commits.</summary>
    public void OnTick(long nowMs)
    {
        lock (_gate)
        {
            _nowMs = Math.Max(_nowMs, nowMs);

            // A group that can't commit, or whose shard hangs, mustn't keep the room of the others.
            foreach (Place place in _busy)
            {
                if (_nowMs >= place.OverdueAtMs)
                    CountAtMost(place, 0);
            }

            _headroom.OnTick(_limit.MsFor(1, _nowMs), _nowMs);
        }
    }

    /// <summary>A shard needn't wait for the turns of a busy one to take its own, if the room suffices for the groups ahead too.</summary>
    /// <remarks>A turn can take more than its share, so the groups pass the first one for one round at most.</remarks>
    private Place? FirstWithRoom(Shard asking)
    {
        (long room, long share) = (RoomAt(_nowMs), _limit.BytesMax / _line.Count);
        long roundEnd = _line.First!.Value.Ticket + _line.Count;
        for (LinkedListNode<Place>? at = _line.First; at?.Value.Ticket < roundEnd && room > 0; (at, room) = (at.Next, room - share))
        {
            if (at.Value.Shard == asking)
                return at.Value;
        }

        return null;
    }

    private void CountAtMost(Place place, long bytes)
    {
        if (place.Bytes <= bytes)
            return;
        _limit.Release(place.Bytes - bytes);
        place.Bytes = bytes;
        if (bytes == 0)
            _busy.Remove(place);
    }

    /// <summary>A shard that hangs mustn't hold up the line. Its groups join again in their next turns.</summary>
    private void Dismiss(Shard late)
    {
        _calledAtMs = null;
        foreach (Place place in _line.Where(place => place.Shard == late).ToArray())
            _line.Remove(place.Node);
    }

    private long RoomAt(long nowMs) => Math.Min(_limit.Room, _headroom.RoomAt(nowMs));

    /// <summary>Stands for one group.</summary>
    internal sealed class Place(GroupId group, Shard shard)
    {
        public GroupId Group => group;

        public Shard Shard => shard;

        public LinkedListNode<Place> Node => field ??= new(this);

        public bool IsInLine => Node.List is not null;

        /// <summary>How many places had joined the line with this one.</summary>
        public long Ticket { get; set; }

        /// <summary>The part of the group's uncommitted bytes that counts in the limit: the newest.</summary>
        public long Bytes { get; set; }

        /// <summary>When they stop counting, unless the group commits before.</summary>
        public long OverdueAtMs { get; set; }

        /// <summary>Set by the shard while it advances the group for its turn.</summary>
        public bool HasTurn { get; set; }
    }
}
