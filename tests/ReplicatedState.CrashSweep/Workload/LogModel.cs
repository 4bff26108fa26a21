using System.Collections.Immutable;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.CrashSweep.Workload;

/// <summary>Every state that a crash may leave: from the last finished sync to the last write that was started.</summary>
internal sealed class LogModel
{
    public static readonly ImmutableArray<GroupId> Groups = [new(0), new(1), new(42)];
    private List<ImmutableArray<ModelLog>> _states = [[.. Groups.Select(_ => ModelLog.Empty)]];

    /// <summary>A group's log after the last write. Each assignment is one step, in the order that stores guarantee.</summary>
    public ModelLog this[GroupId group]
    {
        get => _states[^1][Groups.IndexOf(group)];
        set => _states.Add(_states[^1].SetItem(Groups.IndexOf(group), value));
    }

    public LogModel Copy() => new() { _states = [.. _states] };

    public void OnSynced() => _states = [_states[^1]];

    /// <summary>Checks that the store holds one of the states. A node relies on what it finds, so that state counts as synced.</summary>
    /// <exception cref="SweepFailure">It holds none of them.</exception>
    public void Verify(ILogStore store)
    {
        ImmutableArray<ModelLog> found = [.. Groups.Select(group => ModelLog.Read(store, group))];
        int match = _states.FindIndex(state => state.Zip(found).All(pair => pair.First.IsShownAs(pair.Second)));
        if (match < 0)
        {
            throw new SweepFailure(
                Classify(found), $"found\n{Describe(found)}\nsynced\n{Describe(_states[0])}\nwritten\n{Describe(_states[^1])}");
        }

        _states = [_states[match]];
    }

    private static string Describe(ImmutableArray<ModelLog> state) => string.Join('\n', Groups.Zip(state, (id, log) => $"  {id}: {log}"));

    private Outcome Classify(ImmutableArray<ModelLog> found)
    {
        foreach ((int group, ModelLog log) in found.Index())
        {
            ModelLog[] allowed = [.. _states.Select(state => state[group])];
            if (log.HardState.Term < allowed[0].HardState.Term
                || log.Snapshot.Index < allowed[0].Snapshot.Index
                || allowed.All(state => log.LastIndex < state.LastIndex))
                return Outcome.Lost;
            if (!log.Entries.All(entry => allowed.Any(state => state.Holds(entry))))
                return Outcome.Wrong;
        }

        return Outcome.Torn;
    }
}
