namespace ReplicatedState.Benchmarks;

/// <summary>A machine with slow calls. They sleep, so that three replicas behave as if each had its own core.</summary>
[ReplicatedStateMachine("slow")]
public sealed partial class SlowWork
{
    [State]
    private long _done;

    /// <summary>Takes some time. The bytes only fill the log.</summary>
    [Command]
    public void Work(int milliseconds, byte[] ballast)
    {
        if (milliseconds > 0)
            Thread.Sleep(milliseconds);
        _done++;
    }

    /// <summary>Keeps a core busy for about so long.</summary>
    [Command]
    public void Compute(int milliseconds)
    {
        Thread.SpinWait(milliseconds * 25_000);
        _done++;
    }

    /// <summary>Takes no time.</summary>
    [Command]
    public void Touch() => _done++;

    /// <summary>The number of executed commands, after some time.</summary>
    [Query]
    public long Search(int milliseconds)
    {
        Thread.Sleep(milliseconds);
        return _done;
    }

    /// <summary>The number of executed commands.</summary>
    [Query]
    public long Done() => _done;
}
