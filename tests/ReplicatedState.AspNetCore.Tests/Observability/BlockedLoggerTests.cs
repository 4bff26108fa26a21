using System.Net;

namespace ReplicatedState.AspNetCore.Tests.Observability;

/// <summary>The console log blocks its callers while nothing reads the process's output.</summary>
public sealed class BlockedLoggerTests
{
    private const HttpStatusCode Fails = HttpStatusCode.ServiceUnavailable;

    private readonly TaskCompletionSource _blocked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _drained = new();

    [Fact]
    public async Task Health_checks_go_on_while_their_warning_waits()
    {
        await using ObservedNode node = await StartAsync(blocksAt: "The node is unhealthy");
        try
        {
            node.Computer.Free = 1;
            await node.HoldsAsync("the warning", () => Task.FromResult(_blocked.Task.IsCompleted));

            node.Computer.OnClock = _drained.Task.Wait;

            await node.AnswersAsync("health/live", Fails);
        }
        finally
        {
            _drained.SetResult();
        }
    }

    [Fact]
    public async Task A_node_is_not_ready_while_writes_wait_behind_the_warning_of_a_slow_one()
    {
        await using ObservedNode node = await StartAsync(blocksAt: "A write to the log took");
        Task put;
        try
        {
            node.Computer.OnSync = () =>
            {
                node.Computer.OnSync = null;
                node.Computer.SkippedMs += 61_000; // the warning is logged once a minute
            };
            put = node.Stock.PutAsync(1).AsTask();
            await node.HoldsAsync("the warning", () => Task.FromResult(_blocked.Task.IsCompleted));

            await node.HoldsAsync("the wait", async () => (await node.GetAsync("health/ready")).Text.Contains("waited for the disk"));
        }
        finally
        {
            _drained.SetResult();
        }

        await put;
    }

    private async Task<ObservedNode> StartAsync(string blocksAt)
    {
        var node = new ObservedNode("n1")
        {
            Keys = { ["health.timeout"] = "500ms", ["health.check_interval"] = "50ms", ["storage.type"] = "journal" },
        };
        await node.StartAsync();
        await node.ReadyAsync();
        node.Log.OnMessage = message =>
        {
            if (!message.Contains(blocksAt, StringComparison.Ordinal))
                return;
            _blocked.TrySetResult();
            _drained.Task.Wait();
        };
        return node;
    }
}
