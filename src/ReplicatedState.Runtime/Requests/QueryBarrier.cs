namespace ReplicatedState.Runtime.Requests;

/// <summary>
/// One linearizable read that stands for many queries of this process. The node runs no query for it. Its reply names an applied index, and
/// the queries that joined it before <see cref="Close"/> may be answered from any state that has applied that index.
/// </summary>
/// <remarks>The queries are admitted and counted, and the barrier isn't.</remarks>
internal abstract class QueryBarrier : NodeRequest
{
    protected QueryBarrier() => (Kind, Consistency) = (RequestKind.Query, ReadConsistency.Linearizable);

    /// <summary>Whether queries have had time to join. If not, they join while the shard's thread wakes.</summary>
    public bool HasGathered { get; set; }

    /// <summary>Called before the leader is asked. A query that joined later could miss a write that was acknowledged in between.</summary>
    public abstract void Close();
}
