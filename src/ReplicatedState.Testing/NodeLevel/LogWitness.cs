using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Testing.NodeLevel;

/// <summary>
/// Records what a node's log store reported as durable, across all restarts of the node, and checks that later starts find it.
/// </summary>
internal sealed class LogWitness
{
    private readonly SortedDictionary<GroupId, (StoredGroup Stored, ulong LastTerm)> _synced = [];
    private readonly HashSet<GroupId> _changed = [];

    /// <summary>Checks that a store has lost nothing, and returns a wrapper that reports to this witness.</summary>
    /// <exception cref="SimulationViolationException">Data that was synced is missing or different.</exception>
    public ILogStore Watch(ILogStore opened)
    {
        foreach ((GroupId group, (StoredGroup stored, ulong lastTerm)) in _synced)
            Compare(group, stored, lastTerm, opened);
        _changed.UnionWith(opened.Groups);
        OnSynced(opened); // data that a start finds counts as durable
        return new WatchedLogStore(opened, this);
    }

    private void Compare(GroupId group, StoredGroup synced, ulong lastTerm, ILogStore opened)
    {
        StoredGroup found = opened.Load(group);
        Holds(found.HardState.Term >= synced.HardState.Term, group, synced, found);
        Holds(
            found.HardState.Term > synced.HardState.Term
            || synced.HardState.Vote == RaftId.None
            || found.HardState.Vote == synced.HardState.Vote,
            group,
            synced,
            found);
        Holds(found.Snapshot.Index >= synced.Snapshot.Index, group, synced, found);
        // A write that wasn't synced may have truncated and appended. Without one, everything must be as it was.
        if (!_changed.Contains(group))
            Holds(found == synced && LastTermOf(opened, group, found) == lastTerm, group, synced, found);
    }

    private static ulong LastTermOf(ILogStore store, GroupId group, StoredGroup stored) =>
        stored.LastIndex == 0 ? 0 : store.TermAt(group, stored.LastIndex);

    private static void Holds(bool condition, GroupId group, StoredGroup synced, StoredGroup found)
    {
        if (!condition)
            throw new SimulationViolationException(
                "I11", $"the log of group {group} was synced as {Describe(synced)} and is found as {Describe(found)}");
    }

    private static string Describe(StoredGroup group) =>
        $"{group.HardState} base {group.Base} last {group.LastIndex} snapshot {group.Snapshot.Position}";

    private void OnSynced(ILogStore store)
    {
        foreach (GroupId group in _changed)
        {
            StoredGroup stored = store.Load(group);
            _synced[group] = (stored, LastTermOf(store, group, stored));
        }

        _changed.Clear();
    }

    private sealed class WatchedLogStore(ILogStore store, LogWitness witness) : ILogStore
    {
        public IReadOnlyList<GroupId> Groups => store.Groups;

        public StoredGroup Load(GroupId group) => store.Load(group);

        public void Write(GroupId group, Persist operation)
        {
            witness._changed.Add(group);
            store.Write(group, operation);
        }

        public void Sync()
        {
            store.Sync();
            witness.OnSynced(store);
        }

        public void Compact(GroupId group, LogPosition newBase)
        {
            witness._changed.Add(group);
            store.Compact(group, newBase);
        }

        public void SetSnapshot(GroupId group, SnapshotMeta snapshot)
        {
            witness._changed.Add(group);
            store.SetSnapshot(group, snapshot);
        }

        public int Read(GroupId group, ulong from, Span<Entry> into, long bytesMax) => store.Read(group, from, into, bytesMax);

        public ulong TermAt(GroupId group, ulong index) => store.TermAt(group, index);

        public bool Maintain() => store.Maintain();

        public bool TrimMemory() => store.TrimMemory();

        public void OnSpaceLow() => store.OnSpaceLow();

        public void Dispose() => store.Dispose();
    }
}
