using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime;

/// <summary>Describes a node that has started. Any thread.</summary>
internal static class NodeStatuses
{
    /// <summary>The node's status, with some of its groups.</summary>
    /// <param name="parts">The node.</param>
    /// <param name="state">Its state.</param>
    /// <param name="uptimeMs">The time since its start.</param>
    /// <param name="replicas">The groups to describe.</param>
    /// <param name="refreshes">Whether their statuses are brought up to date, which waits for their shards.</param>
    public static NodeStatus Of(NodeParts parts, NodeState state, long uptimeMs, ReadOnlySpan<GroupReplica> replicas, bool refreshes)
    {
        NodeContext node = parts.Node;
        var groups = new List<GroupStatus>(replicas.Length);
        var stalled = new List<GroupId>();
        long nowMs = node.Clock.MonotonicMs;
        long tickedAtMs = Math.Min(nowMs, parts.Supervisor.BusySinceMs);
        Span<long?> ticksOfShards = stackalloc long?[parts.Shards.All.Length]; // asking a shard takes locks that its calls need
        foreach (GroupReplica replica in replicas)
        {
            groups.Add(refreshes ? replica.Status : replica.LastStatus);
            long shardTickedAtMs = ticksOfShards[parts.Shards.IndexOf(replica.Id)] ??= replica.Shard.TickedAtMs(nowMs);
            tickedAtMs = Math.Min(tickedAtMs, shardTickedAtMs);
            if (nowMs - shardTickedAtMs > node.Options.Raft.ElectionTimeoutMaxMs && groups[^1].Configuration.Voters.Length > 1)
                stalled.Add(replica.Id);
        }

        return new NodeStatus(
            state,
            node.Identity,
            node.Options.ClusterLabel,
            node.Failure,
            MemberStatuses.Of(parts),
            groups,
            parts.Admission.Calls + parts.Admission.Watches,
            parts.Space.IsLow,
            parts.Storage.Syncs,
            parts.Storage.Operations)
        {
            LowSpace = parts.Space.PresentLack,
            IsDrained = node.IsDrained,
            WaitReason = parts.Supervisor.WaitReason,
            IsSuperseded = parts.Supervisor.Superseded is not null,
            UptimeMs = uptimeMs,
            OpenResults = parts.Cursors.Count,
            OpenResultBytes = parts.Cursors.Memory.Bytes,
            MemoryBytes = parts.Memory.Bytes,
            LowSpaceBytes = parts.Space.LowBytes,
            PendingWrites = parts.Storage.Waiting,
            DiskWaitMs = parts.Storage.WritingMs,
            DiskTrouble = parts.Space.Refusal ?? (parts.Storage.IsStalled ? Refusals.Stalled : null),
            StalledMs = Math.Max(0, node.Clock.MonotonicMs - tickedAtMs - node.Options.Raft.TickMs),
            StalledGroups = stalled,
        };
    }
}
