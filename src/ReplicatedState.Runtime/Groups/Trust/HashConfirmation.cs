using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Finds out whether a majority of the voters has this replica's apply hash at an index.</summary>
/// <remarks>
/// The leader sees that in its comparison. A follower names the index in its report, and the leader answers with a verdict. A leader of
/// an earlier release doesn't answer. A snapshot from an earlier run or from a leader counts as confirmed, although its wait may have been
/// cut short. Otherwise a restart would keep a leader in doubt from sending it, and the doubt might never end.
/// </remarks>
internal sealed class HashConfirmation(
    NodeContext node,
    ClusterGroup group,
    RaftCore core,
    HashComparison applied,
    MemberReports reports,
    PeerSender sender,
    ulong snapshotIndex)
{
    private ulong _confirmed = snapshotIndex;
    private long _nextAnswerMs;

    /// <summary>
    /// The index of the last saved snapshot until it is confirmed; then 0. Also one that was recorded without waiting needs that, to be
    /// sent while in doubt.
    /// </summary>
    public ulong Awaited { get => field > _confirmed ? field : 0; set; }

    private bool Leads => core.Role == RaftRole.Leader;

    /// <summary>Whether a majority is known to have this replica's hash at an index that it has applied.</summary>
    public bool IsConfirmed(ulong index)
    {
        if (index > _confirmed && Leads && applied.HasMajority(core.Status.Configuration, index, reports.IsTrusted))
            _confirmed = index;
        return index <= _confirmed;
    }

    /// <summary>The leader has found this follower's hash equal at an index.</summary>
    public void OnFoundEqual(ulong index)
    {
        // The leader has checked the majority only for the index that was asked for.
        if (index >= Awaited)
            _confirmed = Math.Max(_confirmed, Awaited);
    }

    /// <summary>The leader's snapshot has replaced the state.</summary>
    public void OnStateReplaced(ulong index) => (_confirmed, Awaited) = (index, 0);

    /// <summary>The state is computed from the whole log again, so what was confirmed of the lost one doesn't count.</summary>
    public void OnReplayed() => _confirmed = 0;

    /// <summary>On the leader: confirms its own index, and answers the followers whose index is confirmed, as long as they ask.</summary>
    public void Look(long nowMs)
    {
        if (!Leads || nowMs < _nextAnswerMs)
            return;
        IsConfirmed(Awaited);
        foreach (RaftId member in core.Status.Configuration.Members())
        {
            ulong awaited = reports.AwaitedBy(member, nowMs);
            HashCheckpoint equal = applied.EqualAt(member);
            if (awaited == 0 || equal.Index < awaited || !IsConfirmed(awaited))
                continue;
            var verdict = new Verdict(group.Id, core.Status.HardState.Term, VerdictKind.Equal, HashKind.Apply, equal);
            sender.TrySend(member, Lane.Control, FrameKind.Verdict, verdict);
            _nextAnswerMs = nowMs + node.Options.Raft.HeartbeatIntervalMs;
        }
    }
}
