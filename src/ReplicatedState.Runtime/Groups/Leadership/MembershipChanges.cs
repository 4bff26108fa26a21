using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The leader changes the group's configuration to match the cluster's records.</summary>
internal sealed class MembershipChanges(
    NodeContext node, ClusterGroup group, RaftCore core, Succession succession, LeaderComparison comparison, MemberReports reports)
{
    /// <summary>For how many election timeouts a learner's hash is awaited. A learner whose machine is halted never sends one.</summary>
    private const int HashPatience = 5;

    /// <summary>For how many election timeouts a stored probe counts. A member's disk may stall after it.</summary>
    private const int ProbePatience = 10;

    private (ulong Index, long AtMs) _awaited;

    /// <summary>The entry that the next voters must have stored, and the change that it is for.</summary>
    private (ulong Term, ulong Revision, ulong Index, long AtMs) _probe;

    /// <summary>Proposes the next configuration change towards the cluster's records, if this node leads.</summary>
    public void Follow(MembershipStep step)
    {
        if (core.Role != RaftRole.Leader)
            return;
        if (step.Cluster.Members.GetValueOrDefault(node.Identity.RaftId) is { Standing: not MemberStanding.Voter })
        {
            succession.HandOverForRemoval(core.Clock.MonotonicMs); // the next leader continues
            return;
        }

        CoreStatus status = core.Status;
        if (MembershipPlan.Next(status.Configuration, step.Cluster, step.MayFinish, IsCaughtUp) is not { } change)
            return;
        if (change.Revision > 0 && !MayFinish(status, step.Cluster))
            return;
        // If the core refuses the change, the next call tries again.
        ulong index = core.ConfigurationAt(status.Last.Index).Index;
        ConfigResult result = core.ProposeConfig(change, index);
        if (result.Outcome == ConfigOutcome.Accepted)
            node.Log.ConfigurationProposed(group.Id, group.Name, core.Status.Configuration.ToString(), result.ConfigIndex);
    }

    /// <summary>A configuration is in force at once. If its voters can't store entries, nothing commits, not even a way back.</summary>
    private bool MayFinish(in CoreStatus status, SystemState cluster)
    {
        RaftId[] voters = MembershipPlan.IdsOf(cluster, MemberStanding.Voter);
        Configuration current = status.Configuration;
        if (!HaveStored(voters, current, index: 0))
            return false;
        bool keepsVoters = voters.Length == current.Voters.Length && voters.All(current.IsVoter);
        return keepsVoters || HaveStored(voters, current, ProbeFor(status, cluster.MembershipIndex));
    }

    /// <summary>Whether a majority of the next voters takes entries and has stored one, and every new voter has it.</summary>
    private bool HaveStored(RaftId[] voters, Configuration current, ulong index)
    {
        return voters.All(voter => current.IsVoter(voter) || Has(voter))
            && Configuration.Of(voters).HasQuorum(
                voter => Has(voter) && (voter == node.Identity.RaftId || (Replicates(voter) && TakesEntries(voter))));

        bool Has(RaftId voter) => core.ProgressOf(voter)?.Match >= index;
    }

    /// <summary>A member whose disk stalls goes on answering heartbeats. In a quiet group, only a new entry shows who stores.</summary>
    private ulong ProbeFor(in CoreStatus status, ulong revision)
    {
        long nowMs = core.Clock.MonotonicMs;
        bool isRecent = nowMs - _probe.AtMs < (long)ProbePatience * node.Options.Raft.ElectionTimeoutMaxMs;
        if (_probe.Term == status.HardState.Term && _probe.Revision == revision && isRecent)
            return _probe.Index;
        if (core.Propose([new ProposalData(EntryKind.NoOp, Payload.Empty)]) is not { Outcome: ProposeOutcome.Accepted } accepted)
            return status.Last.Index; // a backlog that no machine applies must not prevent the change
        _probe = (accepted.Term, revision, accepted.FirstIndex, nowMs);
        return _probe.Index;
    }

    private bool TakesEntries(RaftId member) => reports.TakesEntries(member, core.Clock.MonotonicMs);

    private bool Replicates(RaftId member) =>
        core.HasCaughtUp(member) && core.ProgressOf(member) is { State: ProgressState.Replicate, RecentlyActive: true };

    /// <summary>
    /// A learner that doesn't answer at the moment would enlarge every quorum without helping to reach it. One that still needs a snapshot
    /// can't replace a member that has the state.
    /// </summary>
    private bool IsCaughtUp(RaftId learner) =>
        Replicates(learner)
        && !reports.AwaitsSnapshot(learner, core.Clock.MonotonicMs)
        && (core.Status.Configuration.Voters.Length > 1 || HasSameState(learner));

    /// <summary>
    /// A sole voter has no majority against a second one that computes another state from the log: both would go into quarantine. As long
    /// as that one is a learner, it is outvoted and gets the leader's state.
    /// </summary>
    private bool HasSameState(RaftId learner)
    {
        ulong index = core.ConfigurationAt(core.Status.Last.Index).Index;
        long nowMs = core.Clock.MonotonicMs;
        if (_awaited.Index != index)
            _awaited = (index, nowMs);
        return comparison.Agrees(learner, index) ?? nowMs - _awaited.AtMs >= (long)HashPatience * node.Options.Raft.ElectionTimeoutMaxMs;
    }
}
