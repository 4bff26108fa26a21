using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Stops a replica's ticks and heartbeats while its group has no work. Owned by the shard.</summary>
/// <remarks>
/// A replica is idle after a period without work. It is quiescent while <see cref="NodeHeartbeats"/> show that its leader, or all its
/// followers, are idle too. It still handles every message, and ticks once a period, for what is due by time alone.
/// <para>
/// Safety doesn't depend on any of this. To the core, quiescence is a slow clock: node heartbeats renew no lease and confirm no read.
/// </para>
/// </remarks>
internal sealed class Quiescence(
    NodeContext node,
    GroupId group,
    RaftCore core,
    NodeHeartbeats heartbeats,
    Idleness idleness,
    CallStatistics calls,
    MemberReports reports,
    CatchingUp catchingUp,
    CommitWatch commits)
{
    private long _workedAtMs = node.Clock.MonotonicMs;
    private long _calls;
    private bool _isIdle;

    /// <summary>Whether the shard skips this replica's ticks.</summary>
    public bool IsQuiescent { get; private set; }

    /// <summary>The replica has work, or has to tick for another reason.</summary>
    public void Wake(long nowMs)
    {
        _workedAtMs = nowMs;
        if (!_isIdle)
            return;
        heartbeats.Remove(group);
        if (IsQuiescent)
            core.AlignHeartbeats(); // followers that have woken wait for one
        _isIdle = IsQuiescent = false;
    }

    /// <summary>Wakes the replica for any message but the heartbeats of its term.</summary>
    public void OnMessage(in Message message, long nowMs)
    {
        bool isRoutine = message is { Kind: MessageKind.Heartbeat or MessageKind.HeartbeatResponse, Reject: false }
            && (!_isIdle || message.Term == core.Status.HardState.Term);
        if (!isRoutine)
            Wake(nowMs);
    }

    /// <summary>Last step of a tick.</summary>
    public void OnTick(long nowMs)
    {
        // Queries by lease don't pass the shard, and need the heartbeats that renew it.
        if (node.Options.Raft.LeasePromiseMs > 0 && core.Role == RaftRole.Leader && calls.Total is var total && total != _calls)
        {
            _calls = total;
            Wake(nowMs);
        }

        long periodMs = QuiescenceTiming.PeriodMs(node.Options);
        if (nowMs - _workedAtMs < periodMs)
            return;
        if (!idleness.Holds(periodMs, nowMs))
        {
            Wake(nowMs);
            return;
        }

        if (!_isIdle)
            heartbeats.Add(group, core.Status);
        _isIdle = true;
        if (heartbeats.TryQuiesce(group, nowMs))
            IsQuiescent = true;
        else if (IsQuiescent)
            Wake(nowMs);
    }

    /// <summary>Tells the parts of a quiescent replica what its skipped ticks and heartbeats would have. Comes first in a turn.</summary>
    public void MakeUpForSkippedTicks(long nowMs)
    {
        CoreStatus status = core.Status;
        commits.Look(nowMs);
        if (status.Role == RaftRole.Leader)
        {
            catchingUp.OnQuiescent(nowMs, nowMs);
            foreach (RaftId member in status.Configuration.Members())
                reports.OnHeard(member, member == node.Identity.RaftId ? nowMs : heartbeats.HeardAtMs(member));
            return;
        }

        // The election timer runs from the last node heartbeat, so that a failover takes no longer. A silence is noticed within three
        // intervals. If it took longer, this node stood still, and it must not depose a healthy leader.
        long heardAtMs = heartbeats.HeardAtMs(status.Leader);
        core.ReportLeaderSilence((int)Math.Clamp((nowMs - heardAtMs) / node.Options.Raft.TickMs, 0, 3 * CoreSettings.HeartbeatTicks));
        catchingUp.OnQuiescent(heardAtMs, nowMs);
    }
}
