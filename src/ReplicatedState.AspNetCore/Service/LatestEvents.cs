namespace ReplicatedState.AspNetCore.Service;

/// <summary>The last events of the cluster and of each group. They are kept apart, so that busy groups hide no others.</summary>
internal sealed class LatestEvents
{
    private const int KeptMax = 30;
    private readonly List<ConsensusEvent> _ofCluster = [];
    private readonly Dictionary<string, List<ConsensusEvent>> _ofGroups = [];

    public void Add(ConsensusEvent change)
    {
        List<ConsensusEvent>? kept = _ofCluster;
        if (change.Group is { } group && !_ofGroups.TryGetValue(group, out kept))
            _ofGroups[group] = kept = [];
        if (change.Kind == ConsensusEventKind.SnapshotCreated)
            kept.RemoveAll(static earlier => earlier.Kind == ConsensusEventKind.SnapshotCreated); // under load, there are many
        if (kept.Count == KeptMax)
            kept.RemoveAt(0);
        kept.Add(change);
    }

    /// <summary>Those of the cluster and of one group, the oldest first.</summary>
    public ConsensusEvent[] Of(string group) =>
        [.. _ofCluster.Concat(_ofGroups.GetValueOrDefault(group) ?? []).OrderBy(static change => change.Sequence).TakeLast(KeptMax)];
}
