using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

// Queries that the leader confirms by an entry of the log instead of a round of heartbeats (advanced.enable_read_index: false).
internal sealed partial class PendingReads
{
    /// <summary>The leader or the term has changed. Queries that wait for an entry of another term are refused.</summary>
    /// <param name="ownTerm">The term in which this node leads; 0 if it doesn't.</param>
    public void OnLeaderChanged(ulong ownTerm)
    {
        for (int i = _asked.Count - 1; i >= 0; i--)
        {
            ReadBatch batch = _asked[i];
            if (batch.EntryTerm == 0 || batch.EntryTerm == ownTerm)
                continue;
            foreach (NodeRequest query in batch.Queries)
                completions.NotLeader(query);
            Drop(batch);
        }
    }

    /// <summary>
    /// An entry wouldn't make the state fresh for later queries of bounded staleness. And it would take a client's watches to the leader,
    /// which may have dropped their positions.
    /// </summary>
    private static bool AvoidsEntry(NodeRequest query) =>
        query.Consistency.Level == ConsistencyLevel.BoundedStaleness || query.Kind == RequestKind.Watch;

    /// <summary>
    /// Proposes an empty entry for the queries. When it is applied in the same term, the state contains everything that was committed
    /// before they arrived (dissertation 6.4: a read that goes through the log).
    /// </summary>
    private void ProposeFor(ReadBatch batch, RaftCore core)
    {
        ProposeResult result = core.Propose([new ProposalData(EntryKind.NoOp, Payload.Empty)]);
        if (result.Outcome == ProposeOutcome.Accepted)
        {
            batch.EntryTerm = result.Term;
            batch.Confirmed = new ConfirmedRead(default, result.FirstIndex);
            return;
        }

        foreach (NodeRequest query in batch.Queries)
        {
            if (result.Outcome == ProposeOutcome.NotLeader)
                completions.NotLeader(query);
            else
                completions.Refuse(query, ReplyStatus.Overloaded, "The leader takes no entries at the moment, and the query needs one.");
        }

        Drop(batch);
    }
}
