using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The <see cref="Headroom"/> of a node's disks and links, in bytes. One writer at a time.</summary>
/// <remarks>
/// While it is kept, commits don't show the capacity: a link that is idle in between lets a burst pass faster than it can go on. But the
/// link of the voter that lags is full. So that voter's progress sets the pace.
/// </remarks>
internal sealed class LinkHeadroom(NodeContext node)
{
    private readonly Headroom _headroom = new(node);

    /// <summary>The capacity that voters are judged by: the time of a byte under the full load, or the voter's best since then.</summary>
    private double _fullLoadByteMs;

    /// <summary>The time of a byte for the slowest voter that lags, in the last period.</summary>
    private double _voterByteMs;

    /// <summary>Since when the voters are due to be judged; null if they aren't.</summary>
    private long? _dueSinceMs;

    /// <inheritdoc cref="Headroom.IsKept"/>
    public bool IsKept => _headroom.IsKept;

    /// <summary>The bytes that may follow now.</summary>
    public long RoomAt(long nowMs) => _headroom.RoomFor(_voterByteMs, nowMs);

    /// <summary>Bytes have entered a log.</summary>
    public void OnAppended(long bytes, long nowMs) => _headroom.OnAppended(bytes * _voterByteMs, nowMs);

    /// <summary>Counts a voter's lag in one group, and its recent progress there.</summary>
    public void Add(RaftId voter, double bytes, double bytesPerMs) =>
        _headroom.Add(voter, bytes * _fullLoadByteMs, bytesPerMs * _fullLoadByteMs);

    /// <summary>Judges the voters when all shards have had a tick in which to add their lags.</summary>
    /// <param name="commitByteMs">The time of a byte as the commits show it; 0 unless they have lately been the limit.</param>
    /// <param name="nowMs">The time.</param>
    public void OnTick(double commitByteMs, long nowMs)
    {
        // A pause makes the commits seem slower than they can be.
        if (!IsKept)
            _fullLoadByteMs = Math.Min(_fullLoadByteMs, commitByteMs);
        if (!_headroom.IsDue(nowMs) || nowMs - (_dueSinceMs ??= nowMs) < 2 * node.Options.Raft.TickMs)
            return;
        _dueSinceMs = null;
        _headroom.Judge(nowMs);
        if (!IsKept)
        {
            _fullLoadByteMs = _voterByteMs = commitByteMs;
            return;
        }

        // A voter that is only delayed follows the leader's pace down. Measured by its best speed, it soon counts as too slow.
        // That speed has to last for two periods, because a snapshot makes a voter seem fast once.
        double voterByteMs = _fullLoadByteMs / _headroom.VoterSpeed;
        double lastingByteMs = Math.Max(voterByteMs, _voterByteMs);
        _fullLoadByteMs = Math.Min(_fullLoadByteMs, lastingByteMs);
        _voterByteMs = voterByteMs;
    }
}
