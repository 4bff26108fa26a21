namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>Fits .NET's thread pool to a node with few processors.</summary>
internal static class PoolThreads
{
    /// <summary>The pool reads it once, when it starts its first thread. Its environment variable takes precedence.</summary>
    public const string SpinLimit = "System.Threading.ThreadPool.UnfairSemaphoreSpinLimit";

    /// <summary>A thread that waits for work spins without yielding, and keeps a core from the thread that would bring the work.</summary>
    public static void AvoidSpinning(int processors)
    {
        if (processors <= 3 && AppContext.GetData(SpinLimit) is null)
            AppContext.SetData(SpinLimit, "0");
    }

    /// <summary>ZoneTree's syncs and a backup's replay block a thread of the pool. Calls and gRPC's heartbeats need another one.</summary>
    public static void EnsureTwo()
    {
        ThreadPool.GetMinThreads(out int workers, out int completionPorts);
        if (workers < 2)
            ThreadPool.SetMinThreads(2, completionPorts);
    }
}
