using ReplicatedState.Runtime.Formation;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.SystemGroup.Commands;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Administration;

/// <summary>Orders to put a machine version into effect, on the leader of the system group. Owned by the supervisor.</summary>
/// <remarks>
/// Before anything is written, the version's migrations are tried on this node's replica. Then two entries follow. The first one, in the
/// system group, is rejected if a member lacks the version. The second one, in the machine's own group, makes the commands behind it see
/// the new version. That group's leader proposes it as long as the group is behind the records (<see cref="GroupReconciler"/>), so an order
/// survives the loss of any leader.
/// </remarks>
internal sealed class VersionOrders(
    ClusterView view, GroupDirectory replicas, Handshake handshake, SupervisorQueue supervisor, GroupReconciler groups, IRequestSink calls)
{
    private const int RepeatAfterMs = 1000;

    /// <summary>Advances an order; returns the outcome once it has ended.</summary>
    public AdministrationOutcome? Advance(OpenOrder open, GroupReplica system, long nowMs)
    {
        SystemState cluster = view.State;
        if (cluster.ClusterId is null)
            return null;
        if (GroupOf(cluster, open.Order.Group) is not { } group)
        {
            return AdministrationOutcome.Refuse(
                AdministrationRefusal.UnknownGroup,
                open.Order.Group is { } name
                    ? $"The cluster has no group '{name}'."
                    : "The cluster hosts several machines, or none, so a group must be named.");
        }

        int version = open.Order.Version;
        if (group.MachineVersion == version)
            return DoneWhenInEffect(open, group);
        if (!AreRecordsCurrent(cluster))
            return null;
        try
        {
            _ = cluster.Activate(new ActivateVersion(group.Name, version), groups.Level);
        }
        catch (CommandRejectedException rejection)
        {
            // The rules that will decide about the entry are checked before it is proposed.
            return AdministrationOutcome.Refuse(AdministrationRefusal.Rejected, rejection.Message);
        }

        open.Trial ??= NewTrial(group, version);
        if (!open.Trial.Advance(nowMs))
        {
            open.Obstacle = AdministrationOutcome.Refuse(
                AdministrationRefusal.Rejected,
                $"Version {version} of the machine '{group.Machine}' was not activated, because its trial on node "
                + $"'{handshake.Own().Name}' didn't end in time: {open.Trial.Delay}."
                + (open.Trial.Migrates ? " Each request begins anew, so raise its timeout (--timeout, ClusterAdmin.TimeoutMs)." : ""));
            return null;
        }

        if (nowMs < open.RepeatAtMs)
            return null;
        if (open.Trial.Failure is { } failure)
            return AdministrationOutcome.Refuse(
                AdministrationRefusal.Rejected,
                $"Version {version} of the machine '{group.Machine}' was not activated, because every replica of the group '{group.Name}' "
                + $"would halt: {failure}");
        open.IsBegun = true;
        open.RepeatAtMs = nowMs + RepeatAfterMs;
        system.Shard.Post(ShardMail.Propose(system, Founding.Encode(new ActivateVersion(group.Name, version))));
        return null;
    }

    /// <summary>A trial of a version on this node's replica of a group.</summary>
    public VersionTrial NewTrial(ClusterGroup group, int version) =>
        new(calls, replicas, supervisor) { Kind = GroupOperationKind.TryVersion, Machine = group.Name, Version = version };

    /// <summary>Whether the records match the last greeting of every member.</summary>
    public bool AreRecordsCurrent(SystemState cluster)
    {
        if (!IsCurrent(cluster, handshake.Own()))
            return false;
        foreach (Greeting heard in handshake.Heard.NewerThan(cluster))
        {
            if (!IsCurrent(cluster, heard))
                return false;
        }

        return true;
    }

    private static bool IsCurrent(SystemState cluster, Greeting greeting) =>
        !cluster.Members.TryGetValue(greeting.Node, out Member? recorded)
        || (recorded.KnownBehaviorLevel == greeting.WireMax && recorded.Machines.SequenceEqual(Founding.Describe(greeting).Machines));

    private static ClusterGroup? GroupOf(SystemState cluster, string? name)
    {
        if (name is not null)
            return cluster.Groups.GetValueOrDefault(name);
        return cluster.Groups.Count == 1 ? cluster.Groups.Values.First() : null;
    }

    private AdministrationOutcome? DoneWhenInEffect(OpenOrder open, ClusterGroup group)
    {
        open.IsBegun = true;
        return replicas.Find(group.Id) is { } replica && replica.Status.MachineVersion >= group.MachineVersion
            ? AdministrationOutcome.Done(
                $"Version {group.MachineVersion} of the machine '{group.Machine}' is in effect in the group '{group.Name}'.",
                replica.Status.Applied)
            : null;
    }
}
