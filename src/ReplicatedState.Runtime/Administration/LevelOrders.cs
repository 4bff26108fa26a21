using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Administration;

/// <summary>Orders to put a behaviour level into effect, on the leader of the system group. Owned by the supervisor.</summary>
/// <remarks>
/// The first entry goes into the system group, and then one into each other group. That group's leader proposes it as long as the group is
/// behind the system group (<see cref="GroupReconciler"/>). So an order survives the loss of any leader.
/// </remarks>
internal sealed class LevelOrders(ClusterView view, GroupDirectory replicas, PeerRegistry peers, VersionOrders versions)
{
    private const int RepeatAfterMs = 1000;

    /// <summary>Advances an order; returns the outcome once it has ended.</summary>
    public AdministrationOutcome? Advance(OpenOrder open, GroupReplica system, GroupStatus status, long nowMs)
    {
        SystemState cluster = view.State;
        int level = open.Order.Version;
        if (cluster.ClusterId is null || status.BehaviorLevel == 0)
            return null;
        if (status.BehaviorLevel > level)
            return Refuse($"Behaviour level {status.BehaviorLevel} is in effect, and levels only go up: {level} can't be put into effect.");
        if (status.BehaviorLevel == level)
        {
            open.IsBegun = true;
            return cluster.Groups.Values.Any(group => IsBehind(group, level))
                ? null
                : AdministrationOutcome.Done(Describe(cluster, level), status.Applied);
        }

        if (!versions.AreRecordsCurrent(cluster))
            return null;
        if (cluster.WhoLacksLevel(level) is { } lacking)
            return Refuse(
                $"{lacking}, so level {level} can't be put into effect. Install a binary with a later release on that node, "
                + "or remove it from the cluster.");
        if (nowMs < open.RepeatAtMs)
            return null;
        open.IsBegun = true;
        open.RepeatAtMs = nowMs + RepeatAfterMs;
        system.Shard.Post(ShardMail.Activate(system, new EffectiveVersion(SystemMachine.Version, level)));
        return null;
    }

    /// <summary>
    /// Refuses an order that the leader's release doesn't know, because that node would close the stream instead of answering.
    /// </summary>
    public AdministrationOutcome? WhyNotPassedOn(OpenOrder open, RaftId leader)
    {
        int level = open.Order.Action switch
        {
            AdministrationAction.ActivateBehaviorLevel => open.Order.Version,
            AdministrationAction.RetireMachine => BehaviorLevels.Retirement,
            _ => 0,
        };
        return peers.Find(leader)?.Greeting is { } greeting && greeting.WireMax < level
            ? Refuse(
                $"The release of ReplicatedState on '{greeting.Name}', which leads, knows behaviour level {greeting.WireMax}, "
                + $"and level {level} is needed. Install a binary with a later release on that node.")
            : null;
    }

    /// <summary>Whether a group has yet to follow. For a machine that is missing or halted on this node, that can't be known.</summary>
    private bool IsBehind(ClusterGroup group, int level) =>
        replicas.Find(group.Id) is not { } replica
        || (replica.Status is { BinaryVersion: > 0, HaltReason: null } status && GroupReconciler.IsBehind(status, group, level));

    private string Describe(SystemState cluster, int level)
    {
        string done = $"Behaviour level {level} is in effect.";
        foreach (ClusterGroup group in cluster.Groups.Values)
        {
            if (GroupReconciler.LevelFor(group, level) != level)
                done += $" The group '{group.Name}' stays at level {BehaviorLevels.Oldest}, "
                    + $"because version {group.MachineVersion} of its machine is above {EffectiveVersion.MachineMax}.";
            else if (replicas.Find(group.Id)?.Status is { HaltReason: not null } halted && halted.BehaviorLevel < level)
                done += $" The group '{group.Name}' may not have it yet: it is halted on the node that answers.";
        }

        return done;
    }

    private static AdministrationOutcome Refuse(string message) => AdministrationOutcome.Refuse(AdministrationRefusal.Rejected, message);
}
