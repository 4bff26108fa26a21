using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Calls;

public sealed class CancellationCostTests
{
    /// <summary>Without the test's context, the whole call runs on the thread that cancels it.</summary>
    [Fact]
    public Task Cancelling_a_call_that_waits_for_a_leader_formats_no_stack_trace() => Task.Run(async () =>
    {
        await using var client = new TestClient(new ScriptedCluster(_ => Reply.Of(ReplyStatus.NoLeader)));

        Assert.InRange(Enumerable.Range(0, 3).Min(_ => BytesToCancel(client)), 1, 16 * 1024);
    });

    private static long BytesToCancel(TestClient client)
    {
        using var caller = new CancellationTokenSource();
        Task call = client.Client.Machine().QueryAsync(TestClient.Request("q"), default, caller.Token).AsTask();
        long before = GC.GetAllocatedBytesForCurrentThread();
        caller.Cancel();
        Assert.True(call.IsCanceled);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
