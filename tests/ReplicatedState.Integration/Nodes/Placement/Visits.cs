namespace ReplicatedState.Integration.Nodes.Placement;

[ReplicatedStateMachine("visits")]
public sealed partial class Visits
{
    [State] private int _count;

    [Command]
    public int Add() => ++_count;

    [Command]
    public string Sign(CommandContext context) => $"{++_count} {context.Caller}";

    [Query]
    public int Count() => _count;

    [Query]
    public async IAsyncEnumerable<string> Lines(int lines)
    {
        for (int i = 0; i < lines; i++)
            yield return new string('x', 1000) + _count;
    }
}
