using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using ReplicatedState.AspNetCore.Tests.Administration;
using ReplicatedState.Integration;

namespace ReplicatedState.AspNetCore.Tests.Service;

public sealed class MembershipReplayTests
{
    [Fact]
    public async Task A_watcher_on_a_restarted_node_is_not_told_the_members_of_the_past()
    {
        var watchers = new ConcurrentDictionary<string, Watcher>();
        await using ShopCluster cluster = await ShopCluster.FormAsync((builder, name) =>
            builder.Services.AddHostedService(services => watchers[name] = ActivatorUtilities.CreateInstance<Watcher>(services)));
        IConsensusService service = cluster.Get<IConsensusService>("n1");
        await cluster.StartAsync("n4");
        await service.AddNodeAsync("n4", "127.0.0.1", cluster.PeerPortOf("n4"));
        await Eventually.HoldsAsync("n3 to know n4", () => Task.FromResult(watchers["n3"].Seen.Contains("n1 n2 n3 n4")), static () => "");
        await cluster.StopAsync("n3");
        await service.RemoveNodeAsync("n4");

        await cluster.StartAsync("n3");
        await cluster.ReadyAsync("n3");

        ConcurrentQueue<string> seen = watchers["n3"].Seen;
        await Eventually.HoldsAsync(
            "the members", () => Task.FromResult(seen.LastOrDefault() == "n1 n2 n3"), () => string.Join("; ", seen));
        Assert.DoesNotContain("n1 n2 n3 n4", seen);
    }

    /// <summary>Begins to watch when the host creates it, before the node starts.</summary>
    private sealed class Watcher : BackgroundService
    {
        private readonly Task _watching;

        public Watcher(IConsensusService consensus, IHostApplicationLifetime lifetime) =>
            _watching = WatchAsync(consensus, lifetime.ApplicationStopping);

        public ConcurrentQueue<string> Seen { get; } = new();

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => _watching;

        private async Task WatchAsync(IConsensusService consensus, CancellationToken stopping)
        {
            await foreach (IReadOnlyList<NodeInfo> members in consensus.WatchMembershipAsync(stopping))
                Seen.Enqueue(string.Join(' ', members.Select(static member => member.Id)));
        }
    }
}
