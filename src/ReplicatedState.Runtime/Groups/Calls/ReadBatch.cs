using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The queries that share one question to the leader: from which applied index on may they be answered?</summary>
internal sealed class ReadBatch
{
    /// <summary>The question's number, which is never reused.</summary>
    public ulong Sequence { get; set; }

    /// <summary>The leader's answer; null until it has arrived.</summary>
    public ConfirmedRead? Confirmed { get; set; }

    /// <summary>
    /// True if each query waits for the index that its session has seen. The leader is only asked whether that index exists.
    /// </summary>
    public bool IsOfSessions { get; set; }

    /// <summary>
    /// The term of the entry that this leader proposed for the queries; 0 if they need none. The answer counts only as long as the term
    /// lasts: after that, another entry may have the index.
    /// </summary>
    public ulong EntryTerm { get; set; }

    /// <summary>True if one of the queries may take too long for the shard, such as one with a result in pages.</summary>
    public bool NeedsWorker { get; set; }

    /// <summary>False if there are only barriers, whose queries run elsewhere.</summary>
    public bool RunsQueries { get; private set; }

    /// <summary>True while the question waits for the end of a transfer of leadership, to be asked again.</summary>
    public bool IsHeld { get; set; }

    /// <summary>When a follower first found that its state is too old for the queries; null if it hasn't.</summary>
    public long? BehindSinceMs { get; set; }

    /// <summary>The queries.</summary>
    public List<NodeRequest> Queries { get; } = [];

    /// <summary>True if a lease confirmed the queries: it must still hold when the reply is sent.</summary>
    public bool IsByLease => Confirmed is { LeaseTerm: > 0 };

    /// <summary>Adds a query.</summary>
    public void Add(NodeRequest query)
    {
        Queries.Add(query);
        NeedsWorker |= query.InPages;
        RunsQueries |= query is not QueryBarrier;
    }

    /// <summary>Whether any of the queries can be answered from a state that has applied this index.</summary>
    public bool IsReady(ulong applied)
    {
        if (!IsOfSessions)
            return Confirmed is { } read && read.Index <= applied;
        foreach (NodeRequest query in Queries)
        {
            if (query.Consistency.Token.Index <= applied)
                return true;
        }

        return false;
    }

    /// <summary>Whether the session of any query has seen more than this index.</summary>
    public bool HasSessionBeyond(ulong applied)
    {
        for (int i = 0; IsOfSessions && i < Queries.Count; i++)
        {
            if (Queries[i].Consistency.Token.Index > applied)
                return true;
        }

        return false;
    }

    /// <summary>Clears the batch, so that it can be reused.</summary>
    public void Clear()
    {
        Queries.Clear();
        Confirmed = null;
        IsOfSessions = false;
        EntryTerm = 0;
        NeedsWorker = false;
        RunsQueries = false;
        IsHeld = false;
        BehindSinceMs = null;
    }
}
