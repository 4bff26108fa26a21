using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using ReplicatedState.AspNetCore.Tests.Administration;
using ReplicatedState.Integration;

namespace ReplicatedState.AspNetCore.Tests.Service;

public sealed class MembershipReplayTests
{
    private readonly ConcurrentDictionary<string, Watcher> _watchers = new();

    [Fact]
    public async Task A_watcher_on_a_restarted_node_is_not_told_the_members_of_the_past()
    {
        await using ShopCluster cluster = await FormAsync(checkInterval: "1h");
        IConsensusService service = cluster.Get<IConsensusService>("n1");
        await cluster.StartAsync("n4");
        await service.AddNodeAsync("n4", "127.0.0.1", cluster.PeerPortOf("n4"));
        await SeesAsync("n3", "n1 n2 n3 n4");
        await cluster.StopAsync("n3");
        await service.RemoveNodeAsync("n4");

        await cluster.StartAsync("n3");
        await cluster.ReadyAsync("n3");

        await SeesAsync("n3", "n1 n2 n3");
        Assert.DoesNotContain("n1 n2 n3 n4", _watchers["n3"].Seen);
    }

    [Fact]
    public async Task A_watcher_on_a_node_that_starts_without_a_quorum_is_told_the_members_of_its_log()
    {
        await using ShopCluster cluster = await FormAsync(checkInterval: "200ms");
        foreach (string name in ShopCluster.Founders)
            await cluster.StopAsync(name);

        await cluster.StartAsync("n1");

        await SeesAsync("n1", "n1 n2 n3");
    }

    [Fact]
    public async Task A_watcher_on_a_new_node_learns_the_name_of_a_leader_that_it_heard_before_the_members()
    {
        await using ShopCluster cluster = await FormAsync(checkInterval: "1h");
        await cluster.StartAsync("n4");
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        Task<LeadershipInfo> named = cluster.Get<IConsensusService>("n4").ForGroup("system").WatchLeadershipAsync(patience.Token)
            .FirstAsync(static leadership => leadership.LeaderId is not null, patience.Token).AsTask();

        await cluster.Get<IConsensusService>("n1").AddNodeAsync("n4", "127.0.0.1", cluster.PeerPortOf("n4"));

        LeadershipInfo leader = await named;
        Assert.Equal($"127.0.0.1:{cluster.PeerPortOf(leader.LeaderId!)}", leader.LeaderAddress);
    }

    private Task<ShopCluster> FormAsync(string checkInterval) => ShopCluster.FormAsync((builder, name) =>
    {
        builder.Configuration["consensus:health:check_interval"] = checkInterval;
        builder.Services.AddHostedService(services => _watchers[name] = ActivatorUtilities.CreateInstance<Watcher>(services));
    });

    private Task SeesAsync(string name, string members) => Eventually.HoldsAsync(
        $"{name} to see {members}",
        () => Task.FromResult(_watchers[name].Seen.LastOrDefault() == members),
        () => string.Join("; ", _watchers[name].Seen));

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
