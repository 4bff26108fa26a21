using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Telemetry;

/// <summary>Measures how long a group's entries take to be replicated, committed and applied, once a batch. Owned by the shard.</summary>
internal sealed class EntryLatencies(NodeMetrics metrics, string group, ClusterView view, IClock clock)
{
    private readonly KeyValuePair<string, object?> _group = NodeMetrics.Group(group);
    private readonly IndexTimes _uncommitted = new();
    private readonly IndexTimes _unapplied = new();
    private readonly Dictionary<RaftId, IndexTimes> _unacknowledged = [];

    /// <summary>The leader has appended a batch of proposals.</summary>
    public void OnAppended(ulong lastIndex, int count)
    {
        metrics.ProposalBatch.Record(count, _group);
        if (!metrics.Commit.IsEnabled && !metrics.Replication.IsEnabled)
            return;
        long nowUs = clock.MonotonicUs;
        _uncommitted.Add(lastIndex, nowUs);
        foreach (IndexTimes follower in _unacknowledged.Values)
            follower.Add(lastIndex, nowUs);
    }

    /// <summary>A follower has the log up to an index. It is measured from its first answer in this term on.</summary>
    public void OnAcknowledged(RaftId follower, ulong match)
    {
        if (!_unacknowledged.TryGetValue(follower, out IndexTimes? waiting))
            _unacknowledged[follower] = waiting = new IndexTimes();
        while (waiting.TryTake(match, out long sinceUs))
        {
            if (view.MemberOf(follower) is { } member)
                metrics.Replication.Record(clock.MonotonicUs - sinceUs, _group, new("peer", member.Name));
        }
    }

    /// <summary>Entries up to an index are committed, and may be applied.</summary>
    public void OnCommitted(ulong index)
    {
        while (_uncommitted.TryTake(index, out long sinceUs))
            metrics.Commit.Record(clock.MonotonicUs - sinceUs, _group);
        if (metrics.Apply.IsEnabled)
            _unapplied.Add(index, clock.MonotonicUs);
    }

    public void OnApplied(ulong index)
    {
        while (_unapplied.TryTake(index, out long sinceUs))
            metrics.Apply.Record(clock.MonotonicUs - sinceUs, _group);
    }

    public void KeepOnly(Configuration members) => _unacknowledged.KeepOnly(members);

    /// <summary>Another leader may put other entries at the indexes that wait.</summary>
    public void OnLeaderChanged()
    {
        _uncommitted.Clear();
        _unacknowledged.Clear();
    }
}
