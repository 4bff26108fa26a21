using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Testing;

namespace ReplicatedState.CrashSweep.Workload;

/// <summary>
/// A seeded workload: appends, overwrites, votes, snapshots, compactions, installs and maintenance of several groups. It changes the model
/// before the store, because the store may throw at any moment.
/// </summary>
internal sealed class LogWorkload(ILogStore store, LogModel model, ulong seed)
{
    private static readonly Configuration Members = Configuration.Of([new RaftId(1), new RaftId(2), new RaftId(3)]);
    private readonly SeededRandom _random = new(seed);

    /// <summary>Runs until it is done or the store throws.</summary>
    public void Run(int syncs)
    {
        for (int sync = 0; sync < syncs; sync++)
        {
            for (int operation = _random.Between(1, 4); operation > 0; operation--)
                Write(_random.OneOf(LogModel.Groups.AsSpan()));
            store.Sync();
            model.OnSynced();
            if (_random.Chance(300))
                store.Maintain();
        }
    }

    private static SnapshotMeta SnapshotAt(LogPosition at) => new(at.Index, at.Term, Members, 1, 1_000 + (long)at.Index);

    private void Write(GroupId group)
    {
        ModelLog log = model[group];
        ulong term = log.HardState.Term;
        ulong commit = Math.Clamp(log.HardState.Commit, log.Base.Index, log.LastIndex);
        uint uncommitted = (uint)(log.LastIndex - commit);
        switch (_random.Between(0, 99))
        {
            case < 60:
                term += term == 0 || _random.Chance(150) ? 1u : 0u;
                Append(group, new HardState(term, new RaftId(term), commit + _random.Next(uncommitted + 1)), null, _random.Between(1, 5));
                break;
            case < 70:
                Append(group, new HardState(term + 1, new RaftId(_random.NextUInt64()), commit), null, entries: 0);
                break;
            case < 80 when uncommitted > 0:
                Append(group, new HardState(term + 1, default, commit), commit + 1 + _random.Next(uncommitted), _random.Between(1, 5));
                break;
            case < 92 when commit > log.Snapshot.Index:
                SnapshotAndCompact(group, commit);
                break;
            case >= 92:
                Install(group, SnapshotAt(new LogPosition(commit + 1 + _random.Next(10), term + 1)));
                break;
        }
    }

    private void Append(GroupId group, HardState hardState, ulong? replaceFrom, int entries)
    {
        model[group] = model[group] with { HardState = hardState };
        RemoveFrom(group, replaceFrom ?? ulong.MaxValue);
        var operation = new Persist { MustSync = true, HardState = hardState, TruncateFrom = replaceFrom };
        operation.Entries.AddRange(NewEntries(group, entries));
        store.Write(group, operation);
    }

    private void SnapshotAndCompact(GroupId group, ulong index)
    {
        ModelLog log = model[group] = model[group] with { Snapshot = SnapshotAt(model[group].PositionAt(index)) };
        store.SetSnapshot(group, log.Snapshot);
        LogPosition newBase = log.PositionAt(index - Math.Min(index - log.Base.Index, _random.Next(4)));
        model[group] = log with { Base = newBase, Entries = log.Entries[(int)(newBase.Index - log.Base.Index)..] };
        store.Compact(group, newBase);
    }

    private void Install(GroupId group, SnapshotMeta snapshot)
    {
        var hardState = new HardState(snapshot.Term, default, snapshot.Index);
        model[group] = model[group] with { HardState = hardState };
        RemoveFrom(group, snapshot.Index + 1);
        model[group] = new ModelLog(hardState, snapshot.Position, snapshot, []);
        Persist operation = Persist.OfSnapshot(hardState, snapshot);
        operation.Entries.AddRange(NewEntries(group, _random.OneOf(0, 0, 1, 5)));
        store.Write(group, operation);
    }

    private void RemoveFrom(GroupId group, ulong from)
    {
        while (model[group].LastIndex >= from)
            model[group] = model[group] with { Entries = model[group].Entries[..^1] };
    }

    private Entry[] NewEntries(GroupId group, int count)
    {
        var entries = new Entry[count];
        foreach (ref Entry entry in entries.AsSpan())
        {
            ModelLog log = model[group];
            byte[] payload = new byte[_random.OneOf(0, 3, 40, 700)];
            _random.Fill(payload);
            EntryKind kind = payload.Length == 0 ? EntryKind.NoOp : EntryKind.Command;
            entry = new Entry(log.LastIndex + 1, log.HardState.Term, kind, _random.Next(int.MaxValue), Payload.Of(payload));
            model[group] = log with { Entries = log.Entries.Add(entry) };
        }

        return entries;
    }
}
