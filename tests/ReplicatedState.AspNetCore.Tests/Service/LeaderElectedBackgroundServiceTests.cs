using System.Collections.Concurrent;
using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.AspNetCore.Administration;
using ReplicatedState.AspNetCore.Health;
using ReplicatedState.AspNetCore.Tests.Administration;
using ReplicatedState.AspNetCore.Tests.Observability;
using ReplicatedState.AspNetCore.Tests.Security;
using ReplicatedState.Integration;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Tests.Service;

public sealed class LeaderElectedBackgroundServiceTests
{
    [Fact]
    public async Task Work_follows_the_leadership_with_growing_numbers_and_ends_before_a_stopping_node_gives_it_up()
    {
        var events = new ConcurrentQueue<string>();
        await using ShopCluster cluster = await ShopCluster.FormAsync((builder, name) => Register(builder, name, events));
        string first = await cluster.LeaderAsync();
        string second = ShopCluster.Founders.First(name => name != first);
        IConsensusService service = cluster.Get<IConsensusService>(second);
        ulong began = service.Term;
        await HasAsync($"{first} works {began}");
        Assert.Contains($"{first} fails {began}", events); // the first attempt, which is repeated

        LeadershipInfo moved = await service.TransferLeadershipAsync(second);
        await HasAsync($"{second} works {moved.Term}");
        await HasAsync($"{first} ends {began}");
        Assert.True(moved.Term > began);

        await cluster.StopAsync(second);
        Assert.Contains($"{second} ends {moved.Term} as the leader", events);
        string third = await cluster.LeaderAsync();
        await HasAsync($"{third} works {cluster.Get<IConsensusService>(third).Term}");

        Task HasAsync(string expected) => Eventually.HoldsAsync(
            $"'{expected}'",
            () => Task.FromResult(events.Any(seen => seen.StartsWith(expected, StringComparison.Ordinal))),
            () => string.Join(Environment.NewLine, events));
    }

    [Fact]
    public async Task The_leader_of_a_cluster_that_a_recovery_has_replaced_does_not_count_as_one()
    {
        await using SecureCluster cluster = await SecureCluster.StartAsync(1, static (_, _) => { });
        NodeStatus status = cluster.StatusOf(0);

        Assert.True(ClusterReader.LeadershipOf(status, status.Groups[0]).IsLeader);
        Assert.False(ClusterReader.LeadershipOf(status with { IsSuperseded = true }, status.Groups[0]).IsLeader);
    }

    [Fact]
    public async Task Work_begins_again_after_a_callback_of_its_token_has_thrown()
    {
        var terms = new ConcurrentQueue<long>();
        await using ShopCluster cluster = await ShopCluster.FormAsync((builder, _) =>
            builder.Services.AddHostedService(provider => new BadCallback(provider.GetRequiredService<IConsensusService>(), terms)));
        string first = await cluster.LeaderAsync();
        IConsensusService service = cluster.Get<IConsensusService>(first);
        await WorksAsync(service.Term);

        await WorksAsync((await service.TransferLeadershipAsync(ShopCluster.Founders.First(name => name != first))).Term);

        await WorksAsync((await service.TransferLeadershipAsync(first)).Term);

        Task WorksAsync(ulong term) => Eventually.HoldsAsync(
            $"work in term {term}", () => Task.FromResult(terms.Any(seen => seen >= (long)term)), () => string.Join(", ", terms));
    }

    [Fact]
    public async Task A_callback_of_the_token_that_throws_does_not_fail_the_stop()
    {
        var terms = new ConcurrentQueue<long>();
        await using var node = new ObservedNode("n1");
        await node.StartAsync();
        await node.ReadyAsync();
        using var work = new BadCallback(node.Consensus, terms);
        await work.StartAsync(CancellationToken.None);
        await node.HoldsAsync("the work", () => Task.FromResult(!terms.IsEmpty));

        await work.StopAsync(CancellationToken.None);

        Assert.True(work.ExecuteTask!.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task Work_begins_again_although_its_failure_cannot_be_logged()
    {
        var events = new ConcurrentQueue<string>();
        await using var node = new ObservedNode("n1") { Log = { ThrowsAt = "failed as the leader" } };
        await node.StartAsync();
        using var work = new Work(node.Consensus, "n1", events, node.Log);

        await work.StartAsync(CancellationToken.None);

        await node.HoldsAsync("the work", () => Task.FromResult(events.Contains($"n1 works {node.Consensus.Term}")));
        await work.StopAsync(CancellationToken.None);
        Assert.True(work.ExecuteTask!.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task Work_ends_while_the_leaders_Raft_loop_stands_still()
    {
        var events = new ConcurrentQueue<string>();
        await using var trio = new ObservedTrio();
        await trio.StartAsync(static node => node.Keys["health.check_interval"] = "50ms");
        using var work = new Work(trio.Leader.Consensus, "n1", events);
        await work.StartAsync(CancellationToken.None);
        await trio.Leader.HoldsAsync("the work", () => HasAsync("n1 works"));

        using (trio.Leader.Computer.HangShards())
        {
            await trio.Leader.HoldsAsync("the end of the work", () => HasAsync("n1 ends"));
            await trio.Leader.HoldsAsync("no leadership", () => Task.FromResult(!trio.Leader.Consensus.IsLeader));
        }

        await work.StopAsync(CancellationToken.None);

        Task<bool> HasAsync(string text) => Task.FromResult(events.Any(seen => seen.StartsWith(text, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Work_ends_without_a_health_check_when_the_node_learns_of_a_forced_recovery()
    {
        var events = new ConcurrentQueue<string>();
        await using var trio = new ObservedTrio();
        await trio.StartAsync(static node => node.Keys["health.check_interval"] = "1d");
        using var work = new Work(trio.Leader.Consensus, "n1", events);
        await work.StartAsync(CancellationToken.None);
        await trio.Leader.HoldsAsync("the work", () => HasAsync("n1 works"));

        await trio.Leader.HoldsAsync("the end of the work", () =>
        {
            // A lane that opens late would take the mark back.
            trio.Leader.Get<Runtime.Node.ReplicatedNode>().RunningParts.Peers.All[0].IsOfLaterEpoch = true;
            return HasAsync("n1 ends");
        });
        await work.StopAsync(CancellationToken.None);

        Task<bool> HasAsync(string text) => Task.FromResult(events.Any(seen => seen.StartsWith(text, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_watcher_that_saw_a_stall_between_two_health_checks_learns_of_its_end()
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync(static node => node.Keys["health.check_interval"] = "1d");
        IConsensusService leader = trio.Leader.Consensus;
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        await using IAsyncEnumerator<LeadershipInfo> changes = leader.WatchLeadershipAsync(patience.Token).GetAsyncEnumerator();
        using (trio.Leader.Computer.HangShards())
        {
            await trio.Leader.HoldsAsync("the stall", () => Task.FromResult(!leader.IsLeader));
            Assert.True(await changes.MoveNextAsync());
            Assert.False(changes.Current.IsLeader);
        }

        await trio.Leader.HoldsAsync("its end", () => Task.FromResult(leader.IsLeader));
        trio.Leader.Get<HealthMonitor>().Check();

        while (!changes.Current.IsLeader)
            Assert.True(await changes.MoveNextAsync());
    }

    [Fact]
    public async Task Work_begins_after_a_stall_that_only_the_service_has_seen()
    {
        var events = new ConcurrentQueue<string>();
        await using var node = new ObservedNode("n1");
        await node.StartAsync();
        await node.ReadyAsync();
        IConsensusService stalling = DispatchProxy.Create<IConsensusService, StallsOnce>();
        ((StallsOnce)stalling).Real = node.Consensus;
        using var work = new Work(stalling, "n1", events);

        await work.StartAsync(CancellationToken.None);

        await node.HoldsAsync("the work", () => Task.FromResult(events.Contains($"n1 works {node.Consensus.Term}")));
        await work.StopAsync(CancellationToken.None);
    }

    [Theory]
    [InlineData(long.MaxValue, "fails")]
    [InlineData(-TimeSpan.TicksPerHour, "works")]
    public async Task Work_that_has_failed_may_wait_for_ever_or_for_a_time_that_has_passed(long ticks, string last)
    {
        var events = new ConcurrentQueue<string>();
        await using var node = new ObservedNode("n1");
        await node.StartAsync();
        using var work = new Work(node.Consensus, "n1", events) { Delay = new TimeSpan(ticks) };
        await work.StartAsync(CancellationToken.None);
        await node.HoldsAsync($"the work {last}", () => Task.FromResult(events.Any(seen => seen.Contains(last))));

        await work.StopAsync(CancellationToken.None);

        Assert.Null(work.ExecuteTask!.Exception);
    }

    private static void Register(WebApplicationBuilder builder, string name, ConcurrentQueue<string> events) =>
        builder.Services.AddHostedService(provider => new Work(provider.GetRequiredService<IConsensusService>(), name, events));

    public class StallsOnce : DispatchProxy
    {
        private bool _hasStalled;

        public IConsensusService? Real { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            targetMethod!.Name == $"get_{nameof(IConsensusService.IsLeader)}" && !Interlocked.Exchange(ref _hasStalled, true)
                ? false
                : targetMethod.Invoke(Real, args);
    }

    private sealed class BadCallback(IConsensusService consensus, ConcurrentQueue<long> terms)
        : LeaderElectedBackgroundService(consensus, NullLogger.Instance)
    {
        private bool _hasRegistered;

        protected override Task ExecuteAsync(long fencingNumber, CancellationToken leadership)
        {
            if (!Interlocked.Exchange(ref _hasRegistered, true))
                leadership.Register(static () => throw new IOException("The socket is broken."));
            terms.Enqueue(fencingNumber);
            return Task.CompletedTask;
        }
    }

    private sealed class Work(IConsensusService consensus, string name, ConcurrentQueue<string> events, ILogger? logger = null)
        : LeaderElectedBackgroundService(consensus, logger ?? NullLogger.Instance)
    {
        private readonly IConsensusService _consensus = consensus;
        private long _failedIn;

        public TimeSpan Delay { get; init; } = TimeSpan.FromMilliseconds(10);

        protected override TimeSpan RetryDelay => Delay;

        protected override async Task ExecuteAsync(long fencingNumber, CancellationToken leadership)
        {
            if (_failedIn != fencingNumber)
            {
                _failedIn = fencingNumber;
                events.Enqueue($"{name} fails {fencingNumber}");
                throw new InvalidOperationException("The first attempt fails.");
            }

            events.Enqueue($"{name} works {fencingNumber}");
            await Task.Delay(Timeout.Infinite, leadership).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            events.Enqueue($"{name} ends {fencingNumber}{(_consensus.IsLeader ? " as the leader" : "")}");
        }
    }
}
