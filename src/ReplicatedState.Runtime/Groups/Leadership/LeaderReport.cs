using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Persistence;
using ReplicatedState.Runtime.Space;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Reports this replica's state to its leader. With the reports, a leader without disk space finds a voter to hand leadership to, and the
/// leader can say why a follower makes no progress.
/// </summary>
internal sealed class LeaderReport(
    NodeContext node,
    ClusterGroup group,
    RaftCore core,
    GroupLog log,
    GroupMachineSlot machine,
    DiskSpace space,
    StorageWorker storage,
    OwnHashes own,
    ReplicaTrust trust,
    SnapshotInstallation installation,
    PeerSender sender)
{
    private (RaftId Leader, ulong Term, ReplicaReport Report, long AtMs) _last;
    private long _pauseMs;

    /// <summary>A report has room for one. A drain comes last, because a leader counts on a drained member to store entries.</summary>
    private string Refusal =>
        node.IsLeaving ? Refusals.Stopping
        : space.Refusal is { } lack ? lack
        : storage.IsStalled ? Refusals.Stalled
        : node.IsDrained ? Refusals.Drained
        : "";

    /// <summary>
    /// Reports each change. What is wrong is repeated steadily, because the leader drops it after a while. Anything else is repeated after
    /// doubling pauses: that makes up for a lost report, and fades at rest.
    /// </summary>
    public void SendIfDue(long nowMs)
    {
        CoreStatus status = core.Status;
        RaftId leader = status.Leader;
        if (leader.IsNone || leader == node.Identity.RaftId)
        {
            _last = default;
            return;
        }

        ReplicaReport report = Write(nowMs);
        bool isNews = _last.Leader != leader || _last.Term != status.HardState.Term || _last.Report != report;
        bool isDue = nowMs - _last.AtMs >= _pauseMs;
        if (!(isNews || isDue) || !sender.TrySend(leader, Lane.Control, FrameKind.Report, report))
            return;
        _last = (leader, status.HardState.Term, report, nowMs);
        _pauseMs = isNews || report.IsRepeated ? node.Options.Raft.ElectionTimeoutMinMs : 2 * _pauseMs;
    }

    /// <summary>
    /// A halted replica is reported as quarantined: its hashes don't count, and a replica without a state wants a snapshot too.
    /// </summary>
    private ReplicaReport Write(long nowMs)
    {
        string? halted = machine.WhyHalted;
        return new ReplicaReport(group.Id, log.Snapshot.Index, Refusal)
        {
            Standing = halted is null ? trust.ReportedStanding : ReplicaStanding.Quarantined,
            Distrust = halted ?? trust.Sentence,
            Since = halted is null && trust.Since > 0 ? trust.Since : installation.Wanted(nowMs),
            State = own.State,
        };
    }
}
