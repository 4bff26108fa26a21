using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Administration;

/// <summary>Orders to transfer a group's leadership, on the group's leader. Owned by the supervisor.</summary>
internal sealed class LeadershipOrders(NodeContext node, ClusterView view, SupervisorQueue supervisor)
{
    /// <summary>Whether a transfer that was begun here is complete.</summary>
    public static bool IsDone(OpenOrder open, GroupStatus status) =>
        open.IsHandedOver
        && status.Role != Consensus.RaftRole.Leader
        && status.LeaderName is { } leader
        && (open.Order.Member is not { } target || target == leader);

    /// <summary>Begins the transfer, and repeats it after each attempt that failed.</summary>
    public AdministrationOutcome? Advance(OpenOrder open, GroupReplica replica, long nowMs)
    {
        string? target = open.Order.Member;
        if (!open.IsHandedOver)
            open.SettledAtMs = nowMs + node.Options.Raft.ElectionTimeoutMinMs;
        if (open.Obstacle is { } refused)
        {
            // The leader learns a few heartbeats late that a member has caught up.
            if (nowMs >= open.SettledAtMs || !open.IsObstaclePassing)
                return refused;
            (open.Obstacle, open.RepeatAtMs) = (null, nowMs);
        }

        if (target == node.Options.Name || (target is null && open.IsBegun && !open.IsHandedOver))
            return AdministrationOutcome.Done($"'{node.Options.Name}' leads the group '{replica.Description.Name}'.", replica.Status.Term);
        if (target is not null && view.State.MemberNamed(target) is null)
            return AdministrationOutcome.Refuse(AdministrationRefusal.UnknownMember, $"The cluster has no member '{target}'.");
        if (nowMs < open.RepeatAtMs)
            return null;
        open.IsBegun = open.IsHandedOver = true;
        open.RepeatAtMs = nowMs + node.Options.Raft.ElectionTimeoutMaxMs;
        replica.Shard.Post(ShardMail.Operation(replica, new OrderedOperation(supervisor, open, AdministrationRefusal.NoEligibleVoter)
        {
            Kind = GroupOperationKind.TransferLeadership,
            Machine = replica.Description.Name,
            Target = target,
            NeedsReadySuccessor = true
        }));
        return null;
    }
}
