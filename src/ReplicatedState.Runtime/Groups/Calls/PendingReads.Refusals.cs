using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

// Queries that end without an answer.
internal sealed partial class PendingReads
{
    /// <summary>Why a query ends that waited only for the machine.</summary>
    public const string MachineBusy =
        "The query's time ran out while other queries or commands kept the machine busy. It may be overloaded.";

    /// <summary>No leader will confirm the read: refuses its queries.</summary>
    public void OnFailed(in ReadContext context)
    {
        if (Find(context) is not { } batch)
            return;
        foreach (NodeRequest query in batch.Queries)
            RefuseUnconfirmed(query);
        Drop(batch);
    }

    /// <summary>Ends the queries whose deadline has passed, or whose caller has left: they would hold their arguments until then.</summary>
    public void ExpireAt(long nowMs, ulong applied)
    {
        for (int at = _asked.Count - 1; at >= 0; at--)
        {
            ReadBatch batch = _asked[at];
            for (int i = batch.Queries.Count - 1; i >= 0; i--)
            {
                NodeRequest query = batch.Queries[i];
                if (query.DeadlineMs > nowMs && !query.IsAbandoned)
                    continue;
                batch.Queries.RemoveAt(i);
                RefuseExpired(query, batch, applied);
            }

            if (batch.Queries.Count == 0)
                Drop(batch);
        }
    }

    /// <summary>Ends all queries.</summary>
    public void Abandon(ReplyStatus status, string why)
    {
        Gather(ref _byQuorum);
        Gather(ref _byLease);
        Gather(ref _bound);
        Gather(ref _ofSessions);
        Gather(ref _unasked);
        foreach (ReadBatch batch in _asked)
        {
            foreach (NodeRequest query in batch.Queries)
                completions.Refuse(query, status, why);
        }

        _asked.Clear();
    }

    private void RefuseExpired(NodeRequest query, ReadBatch batch, ulong applied)
    {
        string why = "The deadline passed before the query could be answered at the consistency asked for.";
        if (batch.IsOfSessions && query.Consistency.Token.Index > applied)
        {
            why = $"The deadline passed before this node had applied what the session has seen: {query.Consistency.Token.Index}; "
                + $"it has applied {applied}.";
        }
        else if (batch.IsOfSessions || batch.IsReady(applied))
        {
            why = MachineBusy;
            NoteUnserved(query);
        }

        completions.Refuse(query, ReplyStatus.DeadlineExceeded, why);
    }

    /// <summary>A query ends that waited only for the machine.</summary>
    private void NoteUnserved(NodeRequest query)
    {
        if (query.Kind != RequestKind.Query || query is QueryBarrier)
            return;
        long nowUs = node.Clock.MonotonicUs;
        if (query.IsAbandoned)
            _patience.OnCancelled(query, nowUs);
        if (nowUs - query.ArrivedUs >= node.Options.Raft.ElectionTimeoutMinMs * 1000L)
            completions.WarnOfOverload("The machine is too busy to answer queries before their callers give up.");
    }

    private void RefuseUnconfirmed(NodeRequest query)
    {
        switch (query.Consistency.Level)
        {
            case ConsistencyLevel.BoundedStaleness:
                completions.Refuse(
                    query,
                    ReplyStatus.StaleRead,
                    $"This node's state is not known to be at most {query.Consistency.MaxStalenessMs} ms old, "
                    + $"and no leader of group {group} could be asked for a newer one.");
                break;
            case ConsistencyLevel.Session:
                // The reply names no leader, because any other node may have applied what this one lacks.
                completions.Refuse(
                    query,
                    ReplyStatus.NoLeader,
                    $"This node has not applied what the session has seen, {query.Consistency.Token.Index}, "
                    + $"and no leader of group {group} could be asked.");
                break;
            default:
                completions.NotLeader(query);
                break;
        }
    }

    private void Gather(ref ReadBatch? arriving)
    {
        if (arriving is not null)
            _asked.Add(arriving);
        arriving = null;
    }
}
