using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Administration;

/// <summary>Orders to write a snapshot of a group on this node. Owned by the supervisor.</summary>
internal sealed class SnapshotOrders(NodeContext node)
{
    private const int RepeatAfterMs = 200;

    /// <summary>Requests a snapshot until there is one that contains everything that was applied when it was ordered.</summary>
    public AdministrationOutcome? Advance(OpenOrder open, GroupReplica replica, GroupStatus status, long nowMs)
    {
        // The status may be a tick old, and lack a write that the caller has just seen acknowledged.
        ulong applied = status.HaltReason is null ? replica.Parts.Apply.Through : status.Applied;
        if (open.SnapshotIndex == 0)
            (open.SnapshotIndex, open.TroubleBefore) = (Math.Max(applied, open.Order.IndexMin), status.SnapshotTrouble);
        if (open.SnapshotIndex == 0)
            return status.HaltReason is null ? null : RefuseHalted(status);
        if (status.SnapshotIndex >= open.SnapshotIndex)
            return AdministrationOutcome.Done(
                $"The group '{status.Name}' has a snapshot at {status.SnapshotIndex} on '{node.Options.Name}'.", status.SnapshotIndex);
        if (status.SnapshotTrouble is { } trouble && trouble.Index >= open.SnapshotIndex && !ReferenceEquals(trouble, open.TroubleBefore))
            return AdministrationOutcome.Refuse(AdministrationRefusal.Rejected, trouble.Sentence);
        if (status.HaltReason is not null)
            return RefuseHalted(status);
        if (nowMs < open.RepeatAtMs)
            return null;
        open.IsBegun = true;
        open.RepeatAtMs = nowMs + RepeatAfterMs;
        replica.Shard.Post(ShardMail.Operation(
            replica, new UnattendedOperation { Kind = GroupOperationKind.Snapshot, Machine = replica.Description.Name }));
        return null;
    }

    private static AdministrationOutcome RefuseHalted(GroupStatus status) => AdministrationOutcome.Refuse(
        AdministrationRefusal.Rejected, $"The machine of the group '{status.Name}' has halted: {status.HaltReason}");
}
