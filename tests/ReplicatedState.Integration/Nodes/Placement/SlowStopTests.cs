using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Integration.Nodes.Placement;

public sealed class SlowStopTests
{
    [Fact]
    public async Task A_leader_whose_application_stops_slowly_hands_over_meanwhile_and_still_executes_its_commands()
    {
        var slow = new SlowService();
        await using var trio = new ProxiedTrio
        {
            AddServices = services => services.AddSingleton<IHostedService>(slow)
                .Configure<HostOptions>(static host => host.ShutdownTimeout = Timeout.InfiniteTimeSpan),
        };
        await trio.StartAsync(static (_, _) => { });
        int leader = await trio.LeaderAsync();
        ReplicatedNode node = trio.Service<ReplicatedNode>(leader);

        Task stop = trio.Service<IHost>(leader).StopAsync();

        await Eventually.HoldsAsync("the handover", async () => node.Status.IsDrained && await trio.LeaderAsync() != leader, () => "");
        Assert.Equal(1, await trio.Service<IVisitsClient>(leader).AddAsync());
        slow.End.SetResult();
        await stop;
    }

    private sealed class SlowService : IHostedService
    {
        public TaskCompletionSource End { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => End.Task;
    }
}
