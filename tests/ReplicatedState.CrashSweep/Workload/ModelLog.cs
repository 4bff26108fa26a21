using System.Collections.Immutable;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.CrashSweep.Workload;

/// <summary>The log of a group, in the simplest representation.</summary>
internal sealed record ModelLog(HardState HardState, LogPosition Base, SnapshotMeta Snapshot, ImmutableArray<Entry> Entries)
{
    public static ModelLog Empty { get; } = new(default, default, SnapshotMeta.None, []);

    public ulong LastIndex => Base.Index + (ulong)Entries.Length;

    /// <summary>Reads everything that a store has of a group.</summary>
    public static ModelLog Read(ILogStore store, GroupId group)
    {
        StoredGroup stored = store.Load(group);
        var entries = new Entry[stored.LastIndex - stored.Base.Index];
        if (entries.Length > 0 && store.Read(group, stored.Base.Index + 1, entries, long.MaxValue) != entries.Length)
            throw new SweepFailure(Outcome.Wrong, $"a read of group {group} ends before its last entry");
        if (entries.Any(entry => store.TermAt(group, entry.Index) != entry.Term))
            throw new SweepFailure(Outcome.Wrong, $"the terms of group {group} aren't those of its entries");
        return new ModelLog(stored.HardState, stored.Base, stored.Snapshot, [.. entries]);
    }

    public LogPosition PositionAt(ulong index) => index == Base.Index ? Base : At(index).Position;

    public bool Holds(Entry entry) =>
        entry.Index > Base.Index
        && entry.Index <= LastIndex
        && At(entry.Index) is var own
        && (own.Term, own.Kind, own.LogTimeMs) == (entry.Term, entry.Kind, entry.LogTimeMs)
        && own.Payload.Span.SequenceEqual(entry.Payload.Span);

    /// <summary>Whether a store that holds this log may show the other one. It cuts the commit index to its entries.</summary>
    public bool IsShownAs(ModelLog found) =>
        (Base, LastIndex, Snapshot) == (found.Base, found.LastIndex, found.Snapshot)
        && HardState with { Commit = Math.Clamp(HardState.Commit, Base.Index, LastIndex) } == found.HardState
        && Entries.All(found.Holds);

    public override string ToString() => $"{HardState} base {Base} snapshot {Snapshot.Position} entries [{string.Join(", ", Entries)}]";

    private Entry At(ulong index) => Entries[(int)(index - Base.Index - 1)];
}
