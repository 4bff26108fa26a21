using System.IO.Pipelines;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using ReplicatedState.AspNetCore.Tests.Observability;
using ReplicatedState.Integration;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Recovery;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

/// <summary>What may happen while a node stops. The hosts have no shutdown timeout, so a wait without a limit fails the test.</summary>
public sealed class StopTests
{
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    public async Task A_leader_whose_application_does_not_finish_its_start_transfers_its_leadership(bool isCancelled, bool inLastPhase)
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync(static node => node.Keys["election.enabled"] = "true");
        ObservedNode restarted = trio.Nodes[0];
        var start = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await restarted.StopAsync();
        (restarted.Keys["election.priority"], restarted.Keys["election.priority_election"]) = ("100", "true");
        restarted.AddLaterServices = services => services.AddSingleton<IHostedService>(new WarmUp(start.Task, inLastPhase));
        Task starting = restarted.StartAsync();
        ReplicatedNode node = restarted.Get<ReplicatedNode>();
        await restarted.HoldsAsync("its leadership", () => Task.FromResult(restarted.Consensus.IsLeader));
        int logged = restarted.Log.Messages.Count;

        start.SetException(isCancelled ? new OperationCanceledException() : new IOException("The cache is unreachable."));
        await Assert.ThrowsAnyAsync<Exception>(() => starting);
        await restarted.StopAsync(onlyDisposes: true);

        Assert.Equal(NodeState.Stopped, node.Status.State);
        Assert.Contains(restarted.Log.Messages.Skip(logged), static line => line.Contains("this leader transfers leadership"));
    }

    [Fact]
    public async Task A_stop_during_the_start_refuses_the_call_of_a_service_that_waits_for_a_leader()
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync();
        foreach (ObservedNode node in trio.Nodes)
            await node.StopAsync();
        ObservedNode alone = trio.Nodes[0];
        var start = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        alone.AddLaterServices = services => services.AddSingleton<IHostedService>(new WarmUp(start.Task, inLastPhase: false));
        Task starting = alone.StartAsync();
        await alone.HoldsAsync("its start", () => Task.FromResult(alone.Get<ReplicatedNode>().Status.State == NodeState.Running));
        alone.Get<InProcess.InProcessClient>().Options.CallTimeout = TimeSpan.FromHours(1);
        Task call = alone.Stock.PutAsync(1).AsTask();

        alone.Get<IHostApplicationLifetime>().StopApplication();

        ConsensusException refusal = await Assert.ThrowsAnyAsync<ConsensusException>(() => call.WaitAsync(Eventually.Patience));
        Assert.True(refusal.IsRetryable);
        start.SetException(refusal);
        await Assert.ThrowsAnyAsync<Exception>(() => starting);
        await alone.StopAsync(onlyDisposes: true);
    }

    [Fact]
    public async Task A_signal_drains_a_node_while_an_earlier_service_starts()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux has the signal.");
        var start = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using ObservedNode node = Patient(services => services.AddSingleton<IHostedService>(new WarmUp(start.Task, false)));
        node.Keys["advanced.drain_on_signal"] = "true";
        Task starting = node.StartAsync();
        await node.HoldsAsync("its start", () => Task.FromResult(node.Get<ReplicatedNode>().Status.State == NodeState.Running));

        System.Diagnostics.Process.Start("/bin/sh", ["-c", $"kill -USR1 {Environment.ProcessId}"]).Dispose();

        await node.HoldsAsync("the drain", () => Task.FromResult(node.Log.Messages.Any(static line => line.Contains("has drained"))));
        start.SetResult();
        await starting;
    }

    [Fact]
    public async Task A_failed_node_stops_the_application_although_one_of_its_threads_hangs()
    {
        await using ObservedNode node = Patient();
        await node.StartAsync();
        await node.Stock.PutAsync(1);
        var written = new TaskCompletionSource();
        Task isWriting = HoldSnapshots(node, written.Task);
        try
        {
            _ = node.Get<IClusterAdmin>().TakeSnapshotAsync().AsTask();
            await isWriting.WaitAsync(Eventually.Patience);

            node.Get<ReplicatedNode>().RunningParts.Node.Fail("The device has failed.", null);

            CancellationToken stopping = node.Get<IHostApplicationLifetime>().ApplicationStopping;
            await node.HoldsAsync("the application's stop", () => Task.FromResult(stopping.IsCancellationRequested));
        }
        finally
        {
            written.SetResult();
        }
    }

    /// <summary>Such a node, like a learner, goes on naming its last leader.</summary>
    [Fact]
    public async Task A_node_that_never_campaigns_notices_its_lost_leader_and_refuses_its_calls_when_it_stops()
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync();
        ObservedNode left = trio.Nodes[2];
        left.Get<InProcess.InProcessClient>().Options.CallTimeout = TimeSpan.FromHours(1);
        await trio.Nodes[1].StopAsync();
        trio.Leader.Get<ReplicatedNode>().Dispose();
        await left.HoldsAsync(
            "the failed check", async () => (await left.GetAsync("health/detailed")).Text.Contains("No leader is known for group"));
        Assert.Contains(left.Get<ReplicatedNode>().Status.Groups, static group => !group.Leader.IsNone);
        Task underWay = left.Stock.PutAsync(1).AsTask();

        await left.Get<IEnumerable<IHostedService>>().OfType<Hosting.NodeService>().Single().StoppingAsync(default);

        await Assert.ThrowsAnyAsync<ConsensusException>(() => underWay.WaitAsync(Eventually.Patience));
    }

    [Fact]
    public async Task A_backup_target_that_hangs_does_not_hold_the_stop()
    {
        var target = new HangingTarget();
        await using ObservedNode node = Patient(services => services.AddSingleton<IBackupTarget>(target));
        node.Keys["backup.interval"] = "1h";
        await node.StartAsync();
        await node.HoldsAsync("the listing", () => Task.FromResult(target.WasCalled));

        await node.StopAsync().WaitAsync(Eventually.Patience);

        Assert.True(target.IsCancelled);
    }

    [Fact]
    public async Task A_backup_that_waits_for_its_snapshot_is_refused_when_the_host_stops()
    {
        await using ObservedNode node = Patient();
        await node.StartAsync();
        await node.Stock.PutAsync(1);
        var written = new TaskCompletionSource();
        Task isWriting = HoldSnapshots(node, written.Task);
        using var http = new HttpClient();
        try
        {
            Task<HttpResponseMessage> backup = http.PostAsync(new Uri($"http://{node.HttpAddress}/consensus/backup"), null);
            await isWriting.WaitAsync(Eventually.Patience);

            node.Get<IHostApplicationLifetime>().StopApplication();

            using HttpResponseMessage answer = await backup.WaitAsync(Eventually.Patience);
            Assert.Equal(HttpStatusCode.ServiceUnavailable, answer.StatusCode);
            Assert.Contains("from another node", await answer.Content.ReadAsStringAsync());
        }
        finally
        {
            written.SetResult();
        }
    }

    [Fact]
    public async Task A_call_whose_message_never_ends_is_aborted_before_the_usual_timeout_of_a_host()
    {
        await using ObservedNode node = Patient();
        await node.StartAsync();
        using var http = new HttpClient { Timeout = Timeout.InfiniteTimeSpan };
        Pipe unfinished = new(), whole = new();
        await unfinished.Writer.WriteAsync(new byte[3]);
        await whole.Writer.WriteAsync(new byte[5]);
        await whole.Writer.CompleteAsync();
        Task stalled = CheckHealthAsync(unfinished);
        (await CheckHealthAsync(whole)).Dispose(); // behind the other one on the same connection

        await node.StopAsync().WaitAsync(new HostOptions().ShutdownTimeout - TimeSpan.FromSeconds(1));

        await unfinished.Writer.CompleteAsync();
        Assert.True(await Record.ExceptionAsync(() => stalled) is HttpRequestException or OperationCanceledException);

        Task<HttpResponseMessage> CheckHealthAsync(Pipe message) =>
            http.SendAsync(new HttpRequestMessage(HttpMethod.Post, $"http://{node.PeerAddress}/grpc.health.v1.Health/Check")
            {
                Version = HttpVersion.Version20,
                VersionPolicy = HttpVersionPolicy.RequestVersionExact,
                Content = new StreamContent(message.Reader.AsStream()) { Headers = { ContentType = new("application/grpc") } },
            });
    }

    /// <summary>Returns a task that ends when a snapshot's sync is held.</summary>
    private static Task HoldSnapshots(ObservedNode node, Task until)
    {
        var isHeld = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Computer.OnSync = () =>
        {
            if (Thread.CurrentThread.Name != "snapshots")
                return;
            isHeld.TrySetResult();
            until.Wait();
        };
        return isHeld.Task;
    }

    private static ObservedNode Patient(Action<IServiceCollection>? add = null) => new("n1")
    {
        AddServices = services =>
        {
            services.Configure<HostOptions>(static host => host.ShutdownTimeout = Timeout.InfiniteTimeSpan);
            add?.Invoke(services);
        },
    };

    private sealed class WarmUp(Task end, bool inLastPhase) : IHostedLifecycleService
    {
        public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartAsync(CancellationToken cancellationToken) => inLastPhase ? Task.CompletedTask : end;

        public Task StartedAsync(CancellationToken cancellationToken) => end;

        public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
