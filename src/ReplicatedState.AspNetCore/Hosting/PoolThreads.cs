namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>The size of .NET's thread pool, which starts as many threads as there are processors, and further ones slowly.</summary>
internal static class PoolThreads
{
    /// <summary>ZoneTree's syncs and a backup's replay block a thread of the pool. Calls and gRPC's heartbeats need another one.</summary>
    public static void EnsureTwo()
    {
        ThreadPool.GetMinThreads(out int workers, out int completionPorts);
        if (workers < 2)
            ThreadPool.SetMinThreads(2, completionPorts);
    }
}
