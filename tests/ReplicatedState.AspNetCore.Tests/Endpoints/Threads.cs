namespace ReplicatedState.AspNetCore.Tests.Endpoints;

/// <summary>Tells where its query runs.</summary>
[ReplicatedStateMachine("threads")]
public sealed partial class Threads
{
    [State] private long _calls;

    [Command]
    public void Call() => _calls++;

    [Query]
    [DeterministicSafe("the test asks for this replica's thread")]
    public string Name() => Thread.CurrentThread.Name ?? "";
}
