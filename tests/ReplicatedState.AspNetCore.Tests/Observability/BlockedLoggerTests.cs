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

    /// <summary>The thread that warns also dials the peers, and ends operators' orders. The groups go on without it.</summary>
    [Fact]
    public async Task A_node_is_not_live_while_the_warning_of_an_absent_member_waits()
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync(CheckOften);
        ObservedNode node = trio.Leader;
        Block(node, at: "hasn't answered for 30 s");
        try
        {
            await trio.Nodes[2].StopAsync();
            await node.HoldsAsync("the warning", () =>
            {
                node.Computer.SkippedMs += _blocked.Task.IsCompleted ? 0 : 31_000;
                return Task.FromResult(_blocked.Task.IsCompleted);
            });
            await node.Stock.PutAsync(1);

            await node.AnswersAsync("health/live", Fails);
        }
        finally
        {
            _drained.SetResult();
        }

        await node.AnswersAsync("health/live", HttpStatusCode.OK);
    }

    private static void CheckOften(ObservedNode node) =>
        (node.Keys["health.timeout"], node.Keys["health.check_interval"], node.Keys["storage.type"]) = ("500ms", "50ms", "journal");

    private async Task<ObservedNode> StartAsync(string blocksAt)
    {
        var node = new ObservedNode("n1");
        CheckOften(node);
        await node.StartAsync();
        await node.ReadyAsync();
        Block(node, blocksAt);
        return node;
    }

    private void Block(ObservedNode node, string at) => node.Log.OnMessage = message =>
    {
        if (!message.Contains(at, StringComparison.Ordinal))
            return;
        _blocked.TrySetResult();
        _drained.Task.Wait();
    };
}
