using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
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

    [Theory]
    [InlineData(2, null, "0")]
    [InlineData(3, null, "0")]
    [InlineData(4, null, null)]
    [InlineData(2, "70", "70")]
    public void The_pool_spins_only_with_enough_processors_or_as_the_application_says(int processors, string? configured, string? expected)
    {
        object? usual = AppContext.GetData(PoolThreads.SpinLimit);
        AppContext.SetData(PoolThreads.SpinLimit, configured);

        PoolThreads.AvoidSpinning(processors);

        object? after = AppContext.GetData(PoolThreads.SpinLimit);
        AppContext.SetData(PoolThreads.SpinLimit, usual);
        Assert.Equal(expected, after);
    }

    /// <summary>The tests are such a program. Only a private field shows that the runtime knows the setting, and got it in time.</summary>
    [Fact]
    public async Task A_program_that_hosts_nodes_sets_the_limit_before_its_pool_starts()
    {
        if (Environment.ProcessorCount > 3)
        {
            Assert.Contains("Total: 1, Errors: 0, Failed: 0, Skipped: 0", await RepeatWithTwoProcessorsAsync());
            return;
        }

        object semaphore = typeof(Thread).Assembly.GetType("System.Threading.PortableThreadPool+WorkerThread")!
            .GetField("s_semaphore", BindingFlags.Static | BindingFlags.NonPublic)!.GetValue(null)!;

        FieldInfo limit = semaphore.GetType().GetField("_maxSpinCount", BindingFlags.Instance | BindingFlags.NonPublic)!;
        Assert.Equal((short)0, limit.GetValue(semaphore));
    }

    private static async Task<string> RepeatWithTwoProcessorsAsync([CallerMemberName] string test = "")
    {
        string[] arguments = [typeof(PoolThreadsTests).Assembly.Location, "-noColor", "-method", $"{typeof(PoolThreadsTests)}.{test}"];
        var start = new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true };
        start.Environment["DOTNET_PROCESSOR_COUNT"] = "2";
        using Process tests = Process.Start(start)!;
        return await tests.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
    }
}
