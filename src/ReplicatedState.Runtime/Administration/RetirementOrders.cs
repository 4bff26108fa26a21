using ReplicatedState.Runtime.Formation;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.SystemGroup.Commands;

namespace ReplicatedState.Runtime.Administration;

/// <summary>Orders to retire a machine that no binary has any more, on the leader of the system group. Owned by the supervisor.</summary>
internal sealed class RetirementOrders(ClusterView view, VersionOrders versions)
{
    private const int RepeatAfterMs = 1000;

    /// <summary>Advances an order; returns the outcome once it has ended.</summary>
    public AdministrationOutcome? Advance(OpenOrder open, GroupReplica system, GroupStatus status, long nowMs)
    {
        SystemState cluster = view.State;
        string name = open.Order.Group ?? "";
        if (cluster.ClusterId is null || status.BehaviorLevel == 0)
            return null;
        if (!cluster.Groups.ContainsKey(name))
        {
            string done = open.IsFound
                ? $"The machine '{name}' is retired."
                : $"The cluster has no group '{name}'. An earlier attempt of this request has retired it, or the name is wrong.";
            return open.IsBegun
                ? AdministrationOutcome.Done(done, status.Applied)
                : AdministrationOutcome.Refuse(AdministrationRefusal.UnknownGroup, $"The cluster has no group '{name}'.");
        }

        open.IsFound = true;
        if (status.BehaviorLevel < BehaviorLevels.Retirement)
            return Refuse(
                $"Machines are retired from behaviour level {BehaviorLevels.Retirement} on, and level {status.BehaviorLevel} is in effect: "
                + "raise it first (IClusterAdmin.ActivateBehaviorLevelAsync).");
        if (!versions.AreRecordsCurrent(cluster))
            return null;
        try
        {
            _ = cluster.Retire(name);
        }
        catch (CommandRejectedException rejection)
        {
            // The rules that will decide about the entry are checked before it is proposed.
            return Refuse(
                rejection.Code == "machine_in_use" ? $"{rejection.Message} If that node is gone for good, remove it." : rejection.Message);
        }

        if (nowMs < open.RepeatAtMs)
            return null;
        open.IsBegun = true;
        open.RepeatAtMs = nowMs + RepeatAfterMs;
        system.Shard.Post(ShardMail.Propose(system, Founding.Encode(new RetireMachine(name))));
        return null;
    }

    private static AdministrationOutcome Refuse(string message) => AdministrationOutcome.Refuse(AdministrationRefusal.Rejected, message);
}
