using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Warns of a leader whose heartbeats are answered while its entries aren't. No election ends that.</summary>
/// <remarks>The leader stays: it can't tell lost entries from slow links or disks, where no other leader would do better.</remarks>
internal sealed class CommitWatch(NodeContext node, ClusterGroup group, RaftCore core)
{
    private const int ElectionTimeouts = 3;
    private ulong _commit;
    private long _sinceMs;
    private bool _hasWarned;

    /// <summary>Warns once for each standstill.</summary>
    public void Look(long nowMs)
    {
        CoreStatus status = core.Status;
        if (status.Role != RaftRole.Leader || status.HardState.Commit != _commit || status.Durable.Index <= _commit)
        {
            (_commit, _sinceMs, _hasWarned) = (status.HardState.Commit, nowMs, false);
        }
        else if (!_hasWarned && nowMs - _sinceMs >= ElectionTimeouts * node.Options.Raft.ElectionTimeoutMaxMs)
        {
            _hasWarned = true;
            node.Log.CommitStandsStill(group.Id, group.Name, nowMs - _sinceMs);
        }
    }
}
