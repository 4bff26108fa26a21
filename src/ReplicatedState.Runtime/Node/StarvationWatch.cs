namespace ReplicatedState.Runtime.Node;

/// <summary>
/// Notices a starved thread pool. Clients are served by the pool, but heartbeats over TCP aren't, so no election would replace a leader
/// that answers nobody. Owned by the supervisor.
/// </summary>
internal sealed class StarvationWatch(NodeContext node, Func<bool> isPoolWaiting)
{
    private long _waitedMs;

    /// <summary>Checks the pool. Time is counted in looks, so that a pause of the whole process isn't taken for starvation.</summary>
    public void Look(int intervalMs)
    {
        _waitedMs = isPoolWaiting() ? _waitedMs + intervalMs : 0;
        bool wasStarved = node.IsStarved;
        node.IsStarved = _waitedMs >= node.Options.Raft.ElectionTimeoutMinMs;

        // Last, because a blocked logger may be what starves the pool.
        if (node.IsStarved && !wasStarved)
            node.Log.ThreadPoolStarved(_waitedMs);
    }
}
