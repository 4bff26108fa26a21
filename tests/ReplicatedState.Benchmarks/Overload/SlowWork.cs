namespace ReplicatedState.Benchmarks;

/// <summary>A machine with slow commands. They sleep, so that three replicas behave as if each had its own core.</summary>
[ReplicatedStateMachine("slow")]
public sealed partial class SlowWork
{
    [State]
    private long _done;

    /// <summary>Takes some time.</summary>
    [Command]
    public void Work(int milliseconds)
    {
        Thread.Sleep(milliseconds);
        _done++;
    }

    /// <summary>The number of executed commands.</summary>
    [Query]
    public long Done() => _done;
}
