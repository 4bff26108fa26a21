using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Administration;

/// <summary>Orders to compare the states of all replicas of a group, on the group's leader. Owned by the supervisor.</summary>
internal sealed class StateOrders(NodeContext node, SupervisorQueue supervisor)
{
    private const string WhoIsWrong = "The leader may be the wrong one: those that differ from a majority go into quarantine.";

    /// <summary>Orders the hashes, and waits until every member has reported its hash or is known not to be trusted.</summary>
    public AdministrationOutcome? Advance(OpenOrder open, GroupReplica replica, GroupStatus status, long nowMs)
    {
        // Another leader may have truncated the log below the index that the order waits for.
        if (open.Term != status.Term)
            (open.Term, open.HashOrders, open.RepeatAtMs, open.Obstacle) = (status.Term, 0, 0, null);
        if (open.Obstacle is { } refused)
            return refused;
        if (status.StateComparison is { } comparison && open.HashOrders > 0 && comparison.Index > open.SnapshotIndex)
        {
            if (comparison.Differing.Count > 0)
                return AdministrationOutcome.Refuse(AdministrationRefusal.Rejected, Explain(comparison, status));
            if (comparison.Silent.Count == 0)
                return AdministrationOutcome.Done(
                    $"At entry {comparison.Index} of the group '{status.Name}' all states are equal: {Join(comparison.Equal)}.",
                    comparison.Index);
        }

        // A member that was down, or got the state by snapshot, may have missed the index, so the order is repeated. The pauses double,
        // and begin when this replica's hash is done, because a large state may take longer than a pause.
        if (open.HashOrders > 0 && replica.Parts.Apply.AwaitsStateHash)
            open.RepeatAtMs = nowMs + PauseMs(open);
        if (nowMs < open.RepeatAtMs)
            return null;
        open.IsBegun = true;
        if (open.HashOrders++ == 0)
            open.SnapshotIndex = status.LastIndex;
        open.RepeatAtMs = nowMs + PauseMs(open);
        replica.Shard.Post(ShardMail.Operation(replica, new OrderedOperation(supervisor, open, AdministrationRefusal.Rejected)
        {
            Kind = GroupOperationKind.CompareStates,
            Machine = replica.Description.Name
        }));
        return null;
    }

    /// <summary>A member that has halted or is in quarantine gives its own reason.</summary>
    private string Explain(StateComparison comparison, GroupStatus status)
    {
        string[] reasons = [.. status.Peers
            .Where(peer => peer.Distrust is not null && comparison.Differing.Contains(peer.Name))
            .Select(static peer => $"'{peer.Name}' says: {peer.Distrust}")];
        return $"At entry {comparison.Index} of the group '{status.Name}' not all states are equal and trusted. "
            + $"Equal to that of the leader {node.Options.Name}: {Join(comparison.Equal)}. "
            + $"Different, or not trusted: {Join(comparison.Differing)}. "
            + string.Join(' ', reasons.Length < comparison.Differing.Count ? [WhoIsWrong, .. reasons] : reasons);
    }

    private long PauseMs(OpenOrder open) => (10L * node.Options.Raft.ElectionTimeoutMaxMs) << Math.Min(open.HashOrders - 1, 10);

    private static string Join(IReadOnlyList<string> names) => string.Join(", ", names);
}
