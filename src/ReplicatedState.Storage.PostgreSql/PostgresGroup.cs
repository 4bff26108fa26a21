using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.PostgreSql;

/// <summary>What the store keeps in memory of a group: all but its synced entries, and the changes for the next transaction.</summary>
internal sealed class PostgresGroup(GroupId id, StoredGroup stored)
{
    /// <summary>A transaction deletes at most so many more compacted rows than it adds, so that no sync takes long.</summary>
    private const ulong PurgedRowsMax = 2048;

    public GroupId Id => id;

    public StoredGroup State { get; private set; } = stored;

    public TermRuns Terms { get; private set; } = new(stored.Base);

    /// <summary>The entries at the end of the log that the database doesn't have yet.</summary>
    public List<Entry> Unsynced { get; } = [];

    public ulong FirstUnsynced => State.LastIndex + 1 - (ulong)Unsynced.Count;

    /// <summary>The next transaction deletes the rows from this index up.</summary>
    public ulong? DeleteFrom { get; private set; }

    /// <summary>No row is left up to this index. Those between it and the base are compacted.</summary>
    public ulong Purged { get; set; } = stored.Base.Index;

    /// <summary>The next transaction deletes the rows up to this index.</summary>
    public ulong PurgeThrough => Math.Min(State.Base.Index, Purged + PurgedRowsMax + (ulong)Unsynced.Count);

    public void Write(Persist operation)
    {
        if (operation.HardState is { } hardState)
            State = State with { HardState = hardState };
        if (operation.TruncateFrom is { } from && from <= State.LastIndex)
            Truncate(from);
        if (operation.Snapshot is { } snapshot)
            Install(snapshot);
        ulong last = State.LastIndex;
        foreach (Entry entry in operation.Entries)
        {
            Invariant.Holds(entry.Index == ++last, "entries are written without gaps");
            Unsynced.Add(new Entry(entry.Index, entry.Term, entry.Kind, entry.LogTimeMs, Payload.Of(entry.Payload.Span.ToArray())));
            Terms.Append(entry.Position);
        }

        State = State with { LastIndex = last };
    }

    public void SetSnapshot(SnapshotMeta snapshot)
    {
        Invariant.Holds(
            snapshot.Index >= State.Snapshot.Index && snapshot.Index <= State.LastIndex,
            "a snapshot covers entries of the log, and not fewer of them than the one before");
        State = State with { Snapshot = snapshot };
    }

    public void Compact(LogPosition newBase)
    {
        if (newBase.Index <= State.Base.Index)
            return;
        Invariant.Holds(newBase.Index <= State.Snapshot.Index, "only entries that a snapshot covers are compacted");
        Invariant.Holds(Terms.TermAt(newBase.Index) == newBase.Term, "the new base is an entry of the log");
        Unsynced.RemoveAll(entry => entry.Index <= newBase.Index);
        Terms.Compact(newBase.Index);
        State = State with { Base = newBase };
    }

    public void OnCommitted()
    {
        Purged = PurgeThrough;
        DeleteFrom = null;
        Unsynced.Clear();
    }

    private void Truncate(ulong from)
    {
        Invariant.Holds(from > State.Base.Index, "compacted entries are not truncated");
        Unsynced.RemoveAll(entry => entry.Index >= from);
        Terms.Truncate(from);
        DeleteFrom = Math.Min(DeleteFrom ?? from, from);
        State = State with { LastIndex = from - 1 };
    }

    private void Install(SnapshotMeta snapshot)
    {
        Unsynced.Clear();
        Terms = new TermRuns(snapshot.Position);
        DeleteFrom = 0;
        Purged = snapshot.Index;
        State = new StoredGroup(State.HardState, snapshot.Position, snapshot.Index, snapshot);
    }
}
