namespace ReplicatedState.Integration.Nodes.Placement;

public sealed record VisitNote(int Number, string Text);

[ReplicatedStateMachine("visits")]
[Emits<VisitNote>]
public sealed partial class Visits
{
    [State] private int _count;

    [Command]
    public int Add() => ++_count;

    [Command]
    public string Sign(CommandContext context) => $"{++_count} {context.Caller}";

    [Command]
    public void Note(CommandContext context, int notes)
    {
        for (int i = 0; i < notes; i++)
            context.Emit(new VisitNote(i, new string('x', i)));
    }

    [Query]
    public int Count() => _count;

    [Query]
    public int Linger(int gate)
    {
        QueryGate.WaitAt(gate);
        return _count;
    }

    [Query]
    public async IAsyncEnumerable<string> Lines(int lines)
    {
        for (int i = 0; i < lines; i++)
            yield return new string('x', 1000) + _count;
    }

    [Query]
    public async IAsyncEnumerable<string> WideLines()
    {
        for (int i = 0; i < 3; i++)
            yield return new string('x', 2000) + _count;
    }
}
