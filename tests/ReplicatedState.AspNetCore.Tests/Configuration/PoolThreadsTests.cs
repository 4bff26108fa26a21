using ReplicatedState.AspNetCore.Hosting;

namespace ReplicatedState.AspNetCore.Tests.Configuration;

[CollectionDefinition(nameof(PoolThreadsTests), DisableParallelization = true), Collection(nameof(PoolThreadsTests))]
public sealed class PoolThreadsTests
{
    [Theory]
    [InlineData(1, 2)]
    [InlineData(8, 8)]
    public void The_pool_gets_a_second_thread_and_loses_none(int before, int expected)
    {
        ThreadPool.GetMinThreads(out int usual, out int completionPorts);
        Assert.True(ThreadPool.SetMinThreads(before, completionPorts));

        PoolThreads.EnsureTwo();

        ThreadPool.GetMinThreads(out int after, out _);
        ThreadPool.SetMinThreads(usual, completionPorts);
        Assert.Equal(expected, after);
    }
}
