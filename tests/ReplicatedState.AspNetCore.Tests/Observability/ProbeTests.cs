using System.Net;
using Grpc.Core;
using Grpc.Health.V1;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using ReplicatedState.AspNetCore.Health;
using ReplicatedState.Integration;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Tests.Observability;

public sealed class ProbeTests
{
    private const HttpStatusCode Fails = HttpStatusCode.ServiceUnavailable;

    [Theory]
    [InlineData("xx.xx.", "......")]
    [InlineData("xxx..", "..xx.")]
    [InlineData("xxx.x.x..x", "..xxxxxx..")]
    public void Only_checks_in_a_row_change_the_verdict(string checks, string verdicts)
    {
        var history = new HealthHistory();
        Assert.Equal(verdicts, string.Concat(checks.Select(check =>
            (history = history.After(check == 'x' ? "x" : null, isStalled: false, new HealthSection())).Unhealthy ?? ".")));
    }

    [Fact]
    public async Task A_leader_that_never_steps_down_is_not_ready_without_a_majority()
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync(static node => node.Keys["raft.check_quorum"] = "false");
        await trio.Leader.Stock.PutAsync(1);

        await trio.Nodes[1].StopAsync();
        await trio.Nodes[2].StopAsync();

        await trio.Leader.AnswersAsync("health/ready", Fails);
    }

    [Fact]
    public async Task The_leader_does_not_count_a_voter_with_a_full_disk_as_one_that_may_be_lost()
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync();
        await ReportsAsync("healthy");

        trio.Nodes[2].Computer.Free = 1;
        await ReportsAsync("at_risk");

        trio.Nodes[2].Computer.Free = 1L << 40;
        await ReportsAsync("healthy");

        Task ReportsAsync(string status) => trio.Leader.HoldsAsync(
            status, async () => (await trio.Leader.GetAsync("cluster/quorum")).Text.Contains($": \"{status}\"", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_node_without_a_quorum_stays_live_and_is_healthy_only_after_enough_checks()
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync(node => (node.Keys["health.check_interval"], node.Keys["health.healthy_threshold"]) = ("50ms", "99999"));
        ObservedNode node = trio.Leader;
        using var patience = new CancellationTokenSource(Eventually.Patience);
        ValueTask<ConsensusEvent> elected = NextAsync(ConsensusEventKind.LeaderElected);
        ValueTask<ConsensusEvent> healthy = NextAsync(ConsensusEventKind.NodeHealthy);

        await trio.Nodes[1].StopAsync();
        await trio.Nodes[2].StopAsync();
        await node.AnswersAsync("health/ready", Fails);
        await node.HoldsAsync("the warning", () => Task.FromResult(node.Log.Messages.Any(line => line.Contains("The node is unhealthy"))));
        Assert.Equal(HttpStatusCode.OK, (await node.GetAsync("health/live")).Status);

        await trio.Nodes[1].StartAsync();
        await node.ReadyAsync();
        Assert.Equal(Fails, (await node.GetAsync("health")).Status);
        node.Change("health.healthy_threshold", "2");
        await node.AnswersAsync("health", HttpStatusCode.OK);
        await node.HoldsAsync(
            "a degraded check", async () => (await node.Get<HealthCheckService>().CheckHealthAsync()).Status == HealthStatus.Degraded);
        Assert.Equal(("n1", "n1"), ((await elected).NodeId, (await healthy).NodeId));

        ValueTask<ConsensusEvent> NextAsync(ConsensusEventKind kind) =>
            node.Consensus.WatchEventsAsync().FirstAsync(change => change.Kind == kind, patience.Token);
    }

    [Fact]
    public async Task A_disk_that_hangs_ends_readiness_and_a_loop_that_hangs_ends_liveness()
    {
        await using var node = new ObservedNode("n1") { Keys = { ["health.timeout"] = "500ms", ["health.check_interval"] = "50ms" } };
        await node.StartAsync();
        await node.ReadyAsync();
        var end = new TaskCompletionSource();
        try
        {
            node.Computer.OnSync = end.Task.Wait;
            Task put = node.Stock.PutAsync(1).AsTask();
            await node.HoldsAsync("the disk", async () => (await node.GetAsync("health/ready")).Text.Contains("waited for the disk"));
            await node.HoldsAsync("the quorum", async () => (await node.GetAsync("cluster/quorum")).Text.Contains("no_quorum"));
            await node.AnswersAsync("health/live", HttpStatusCode.OK);
            node.Computer.OnClock = end.Task.Wait;
            await node.AnswersAsync("health/live", Fails);
            Assert.Equal(0, await node.MetricAsync("ready"));
            end.SetResult();
            await put;
        }
        finally
        {
            end.TrySetResult();
        }

        await node.AnswersAsync("health/live", HttpStatusCode.OK);
    }

    [Fact]
    public async Task A_loop_that_hangs_before_the_first_check_or_probe_ends_liveness()
    {
        await using var node = new ObservedNode("n1") { Keys = { ["health.timeout"] = "500ms", ["health.check_interval"] = "1h" } };
        await node.StartAsync();
        await node.Stock.PutAsync(1);
        var runtime = node.Get<ReplicatedNode>();
        await node.HoldsAsync("the start", () => Task.FromResult(runtime.Status.Groups.All(static group => group.HasCaughtUp)));
        var end = new TaskCompletionSource();
        try
        {
            node.Computer.OnClock = end.Task.Wait;
            await node.HoldsAsync("the stall", () => Task.FromResult(runtime.Status.StalledMs > 500));
            for (int check = 0; check < new HealthSection().UnhealthyThreshold; check++)
                node.Get<HealthMonitor>().Check();

            Assert.Equal(Fails, (await node.GetAsync("health/live")).Status);
        }
        finally
        {
            end.SetResult();
        }
    }

    [Fact]
    public async Task A_node_without_machines_is_neither_started_nor_ready_before_it_runs_the_system_group()
    {
        await using var node = new ObservedNode("n1");
        await node.StartAsync();
        await node.ReadyAsync();
        NodeHealth health = ActivatorUtilities.CreateInstance<NodeHealth>(node.Get<IServiceProvider>(), new List<MachineRegistration>());
        NodeStatus running = node.Get<ReplicatedNode>().Status;
        NodeStatus joined = running with { Groups = [] };

        Assert.Equal((true, false), (health.HasStarted(running), health.HasStarted(joined)));
        Assert.NotNull(health.ReadinessFailure(joined));
    }

    [Fact]
    public async Task A_failure_that_begins_before_the_first_check_or_probe_makes_the_node_unhealthy()
    {
        await using var node = new ObservedNode("n1") { Keys = { ["health.check_interval"] = "1h", ["health.unhealthy_threshold"] = "1" } };
        await node.StartAsync();
        await node.Stock.PutAsync(1);
        var runtime = node.Get<ReplicatedNode>();
        node.Computer.Free = 1;
        await node.HoldsAsync("the failure", () => Task.FromResult(
            runtime.Status is { LowSpace: not null } status && status.Groups.All(static group => group.HasCaughtUp)));

        node.Get<HealthMonitor>().Check();

        await node.HoldsAsync("the warning", () => Task.FromResult(node.Log.Messages.Any(line => line.Contains("The node is unhealthy"))));
    }

    [Fact]
    public async Task A_node_whose_log_provider_throws_goes_on_checking_its_health()
    {
        await using var node = new ObservedNode("n1") { Keys = { ["health.check_interval"] = "50ms" } };
        await node.StartAsync();
        await node.ReadyAsync();
        HealthMonitor monitor = node.Get<HealthMonitor>();
        node.Log.ThrowsAt = "The node is unhealthy";

        node.Computer.Free = 1;
        await node.HoldsAsync("the warning", () => Task.FromResult(node.Log.Messages.Any(line => line.Contains(node.Log.ThrowsAt))));
        node.Computer.Free = 1L << 40;

        await node.AnswersAsync("health", HttpStatusCode.OK);
        Assert.False(monitor.ExecuteTask!.IsCompleted);
    }

    [Fact]
    public async Task A_node_that_stops_for_lack_of_memory_does_not_blame_the_disk()
    {
        await using var node = new ObservedNode("n1") { Keys = { ["storage.type"] = "journal" } };
        await node.StartAsync();
        await node.ReadyAsync();
        var runtime = node.Get<ReplicatedNode>();

        node.Computer.OnSync = static () => throw new InsufficientMemoryException();
        _ = node.Stock.PutAsync(1).AsTask();

        await node.HoldsAsync("the failure", () => Task.FromResult(runtime.Status.Failure is not null));
        Assert.StartsWith("The process has run out of memory", runtime.Status.Failure!.Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_grpc_probe_needs_no_key_and_a_watch_ends_with_the_node()
    {
        await using var node = new ObservedNode("n1")
        {
            Keys = { ["admin_api.enable_auth"] = "true", ["admin_api.api_key"] = "the administrator's" },
        };
        await node.StartAsync();
        await node.ReadyAsync();
        using var channel = GrpcChannel.ForAddress($"http://{node.PeerAddress}");
        var health = new Grpc.Health.V1.Health.HealthClient(channel);
        AsyncServerStreamingCall<HealthCheckResponse> leaving = health.Watch(new());
        Assert.True(await leaving.ResponseStream.MoveNext());
        using AsyncServerStreamingCall<HealthCheckResponse> watch = health.Watch(new(), deadline: DateTime.UtcNow + Eventually.Patience);
        Assert.Equal("Serving", await NextAsync());
        leaving.Dispose(); // it has begun the timer that watches share

        node.Computer.Free = 1;
        Assert.Equal("NotServing", await NextAsync());
        Assert.Equal("Serving", $"{(await health.CheckAsync(new() { Service = "live" })).Status}");
        RpcException unknown = await Assert.ThrowsAsync<RpcException>(() => health.CheckAsync(new() { Service = "x" }).ResponseAsync);
        Assert.Equal(StatusCode.NotFound, unknown.StatusCode);
        RpcException large =
            await Assert.ThrowsAsync<RpcException>(() => health.CheckAsync(new() { Service = new('x', 2000) }).ResponseAsync);
        Assert.Equal(StatusCode.ResourceExhausted, large.StatusCode);
        await node.StopAsync();
        Assert.Null(await NextAsync());

        async Task<string?> NextAsync() => await watch.ResponseStream.MoveNext() ? $"{watch.ResponseStream.Current.Status}" : null;
    }
}
