using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Integration.Nodes.Placement;

public sealed class SlowStopTests
{
    [Fact]
    public async Task A_leader_whose_application_stops_slowly_ends_its_work_hands_over_and_still_executes_commands()
    {
        var slow = new SlowService();
        await using var trio = new ProxiedTrio
        {
            AddServices = services => services.AddHostedService<Work>().AddSingleton<IHostedService>(slow)
                .Configure<HostOptions>(static host => host.ShutdownTimeout = Timeout.InfiniteTimeSpan),
        };
        await trio.StartAsync(static (_, _) => { });
        int leader = await trio.LeaderAsync();
        ReplicatedNode node = trio.Service<ReplicatedNode>(leader);
        Work work = trio.Service<IEnumerable<IHostedService>>(leader).OfType<Work>().Single();
        await work.Began.Task.WaitAsync(Eventually.Patience);

        Task stop = trio.Service<IHost>(leader).StopAsync();

        await Eventually.HoldsAsync("the handover", async () => node.Status.IsDrained && await trio.LeaderAsync() != leader, () => "");
        Assert.False(work.WasDrainedAtItsEnd);
        HealthReport health = await trio.Service<HealthCheckService>(leader).CheckHealthAsync(static check => check.Tags.Contains("ready"));
        Assert.Equal("The application is stopping.", health.Entries.Values.Single().Description);
        Assert.Equal(1, await trio.Service<IVisitsClient>(leader).AddAsync());
        slow.End.SetResult();
        await stop;
    }

    private sealed class Work(IConsensusService consensus, ReplicatedNode node, ILogger<Work> logger)
        : LeaderElectedBackgroundService(consensus, logger)
    {
        public TaskCompletionSource Began { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool? WasDrainedAtItsEnd { get; private set; }

        protected override async Task ExecuteAsync(long fencingNumber, CancellationToken leadership)
        {
            Began.TrySetResult();
            await Task.Delay(Timeout.Infinite, leadership).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Delay(200, CancellationToken.None); // the last batch
            WasDrainedAtItsEnd = node.Status.IsDrained;
        }
    }

    private sealed class SlowService : IHostedService
    {
        public TaskCompletionSource End { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => End.Task;
    }
}
