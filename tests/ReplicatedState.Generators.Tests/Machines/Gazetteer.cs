namespace ReplicatedState.Generators.Tests.Machines;

[ReplicatedStateMachine("gazetteer", ConcurrentQueries = true)]
public sealed partial class Gazetteer
{
    [State]
    private int _entries;

    [Command]
    public void Add() => _entries++;

    [Query]
    public int Count() => _entries;
}
