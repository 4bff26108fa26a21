using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

// Confirmed queries at a follower that is behind for long: it catches up, was removed, waits for a snapshot, has lost its lane for
// entries, or its disk or its machine hangs.
internal sealed partial class PendingReads
{
    /// <summary>Sends queries that need a later state to the leader, once one of them has waited for an election timeout.</summary>
    /// <remarks>
    /// A client behind a load balancer stays with this node, and each of its queries would wait anew. So these go at once while entries
    /// have waited that long.
    /// </remarks>
    public void RedirectStalled(RaftCore core, Watches watches, ulong applied, CatchingUp lag, long nowMs)
    {
        if (_asked.Count == 0 || core.Role == RaftRole.Leader)
            return;

        // Without a leader to ask instead, queries wait for the entries that this node can apply: those that are durable here.
        (long behindMs, long limitMs) = (lag.BehindMs, node.Options.Raft.ElectionTimeoutMaxMs);
        if (core.Status.Leader.IsNone)
            (applied, behindMs) = (Math.Min(core.Status.HardState.Commit, core.Status.Durable.Index), 0);
        bool isOverdue = false;
        foreach (ReadBatch batch in _asked)
        {
            if (IsBeyond(batch, applied))
                isOverdue |= nowMs - (batch.BehindSinceMs ??= nowMs) >= limitMs;
        }

        if (isOverdue || behindMs >= limitMs)
            RedirectBeyond(applied, watches, onlyOfGateway: !isOverdue, isStalled: lag.StalledMs >= limitMs);
    }

    /// <summary>The index of a batch with an entry is only proposed. <see cref="OnLeaderChanged"/> ends such a batch.</summary>
    private static bool IsBeyond(ReadBatch batch, ulong applied) =>
        batch is { Confirmed: not null, EntryTerm: 0 } && !batch.IsReady(applied);

    /// <summary>
    /// Only a gateway's watches go too: their clients may reach no other node. Others leave after a timeout. While this replica applies
    /// entries, all stay, because the leader may have dropped the events that come next here.
    /// </summary>
    private void RedirectBeyond(ulong applied, Watches watches, bool onlyOfGateway, bool isStalled)
    {
        for (int at = _asked.Count - 1; at >= 0; at--)
        {
            ReadBatch batch = _asked[at];
            if (!IsBeyond(batch, applied))
                continue;
            for (int i = batch.Queries.Count - 1; i >= 0; i--)
            {
                NodeRequest query = batch.Queries[i];
                if (onlyOfGateway && !query.IsThroughGateway)
                    continue;
                bool needsOnlyIndex = query.Kind == RequestKind.Watch && Watches.NeedsOnlyIndex(query);
                if (query.Kind == RequestKind.Watch && !needsOnlyIndex && !(isStalled && query.IsThroughGateway))
                    continue;
                batch.Queries.RemoveAt(i);
                if (needsOnlyIndex)
                    watches.BeginAfter(query, batch.Confirmed!.Value.Index);
                else
                    completions.NotLeader(query);
            }

            if (batch.Queries.Count == 0)
                Drop(batch);
        }
    }
}
