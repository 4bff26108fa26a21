using System.Text.Json.Nodes;
using ReplicatedState.AspNetCore.Administration;
using ReplicatedState.AspNetCore.Tests.Administration;
using ReplicatedState.Consensus;
using ReplicatedState.Integration;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Tests.Service;

/// <summary>The service that applications get, on a running cluster.</summary>
public sealed class ConsensusServiceTests
{
    [Fact]
    public async Task A_replica_in_quarantine_does_not_count_as_the_leader_so_that_it_starts_no_work_of_one()
    {
        await using ShopCluster cluster = await ShopCluster.FormAsync();
        NodeStatus status = cluster.Get<ReplicatedNode>("n1").Status;
        GroupStatus elected = status.Groups[^1] with { Role = RaftRole.Leader };

        Assert.True(ClusterReader.LeadershipOf(status, elected).IsLeader);
        Assert.False(ClusterReader.LeadershipOf(status, elected with { IsInQuarantine = true }).IsLeader);
    }

    [Fact]
    public async Task Commands_and_queries_in_JSON_work_on_every_node_and_are_counted_where_they_are_answered()
    {
        await using ShopCluster cluster = await ShopCluster.FormAsync();
        string leader = await cluster.LeaderAsync();
        IConsensusService there = cluster.Get<IConsensusService>(leader);
        IConsensusService here = cluster.Get<IConsensusService>(ShopCluster.Founders.First(name => name != leader));
        long before = there.GetStats().OperationsTotal;

        ConsensusResult received = await here.ApplyAsync("receive", new JsonObject { ["article"] = "a \"b\"", ["count"] = 5 });
        ConsensusResult sold = await here.ApplyAsync("sell", new JsonObject { ["article"] = "a \"b\"", ["count"] = 2 }, "order 1");
        ConsensusResult again = await there.ApplyAsync("sell", new JsonObject { ["article"] = "a \"b\"", ["count"] = 2 }, "order 1");
        ConsensusResult left = await here.ReadAsync(null, new JsonObject { ["article"] = "a \"b\"" });
        ConsensusResult names = await there.ReadAsync("names");

        Assert.True(sold.Index > received.Index && sold.Term > 0);
        Assert.Equal((3, sold.Index), (sold.Result.GetProperty("left").GetInt64(), again.Index));
        Assert.Equal(3, left.Result.GetInt64());
        Assert.Equal("""["a \"b\""]""", names.Result.GetRawText());
        await Assert.ThrowsAsync<UnknownCommandException>(async () => await here.ApplyAsync("burn"));
        await Assert.ThrowsAsync<CommandRejectedException>(
            async () => await here.ApplyAsync("sell", new JsonObject { ["article"] = "none", ["count"] = 1 }));
        await Assert.ThrowsAsync<CommandFailedException>(async () => await here.ApplyAsync("break"));

        ConsensusStats stats = there.GetStats();
        await Eventually.HoldsAsync(
            "the leader's statistics",
            () => Task.FromResult((stats = there.GetStats()).OperationsTotal >= before + 6 && stats.ErrorRate > 0),
            () => $"{stats.OperationsTotal} operations, {stats.OperationsFailed} failed, error rate {stats.ErrorRate}");
        Assert.Equal(1, stats.OperationsFailed); // neither the unknown command nor the rejection
        Assert.InRange(stats.ErrorRate, double.Epsilon, 0.5);
        Assert.True(stats.AverageLatencyMs > 0 && stats.OperationsPerSec > 0);
        Assert.Equal((leader, true, "leader"), (here.Leader, there.IsLeader, there.Role));
        Assert.Equal((3, leader), (here.GetClusterInfo().TotalNodes, here.GetClusterInfo().Leader));
        Assert.True(here.GetHealthStatus() is { Healthy: true, HasQuorum: true, Leader: false });
        await here.HealthCheckAsync();
    }

    [Fact]
    public async Task A_node_that_has_become_the_leader_answers_its_own_queries()
    {
        await using ShopCluster cluster = await ShopCluster.FormAsync();
        string leader = await cluster.LeaderAsync();
        string next = ShopCluster.Founders.First(name => name != leader);
        IConsensusService service = cluster.Get<IConsensusService>(next);
        await service.ApplyAsync("receive", new JsonObject { ["article"] = "a", ["count"] = 5 });
        await service.TransferLeadershipAsync(next);
        long before = service.GetStats().OperationsTotal;

        for (int i = 0; i < 20; i++)
            await service.ReadAsync("names");

        await Eventually.HoldsAsync(
            "the new leader counts the queries",
            () => Task.FromResult(service.GetStats().OperationsTotal >= before + 10),
            () => $"{service.GetStats().OperationsTotal - before} operations");
    }

    [Fact]
    public async Task A_slow_watcher_misses_no_change_because_of_other_groups()
    {
        await using ShopCluster cluster = await ShopCluster.FormAsync();
        string leader = await cluster.LeaderAsync();
        ReplicatedNode node = cluster.Get<ReplicatedNode>(leader);
        using var patience = new CancellationTokenSource(Eventually.Patience);
        await using IAsyncEnumerator<LeadershipInfo> leadership =
            cluster.Get<IConsensusService>(leader).WatchLeadershipAsync(patience.Token).GetAsyncEnumerator();
        Assert.True(await leadership.MoveNextAsync());
        GroupStatus watched = node.Status.Groups.Single(group => group.Name == leadership.Current.Group);
        GroupStatus other = node.Status.Groups.First(group => group.Name != watched.Name);

        node.AnnounceLeadership(watched with { Term = 1000 });
        for (int i = 0; i < 1000; i++)
            node.AnnounceLeadership(other);
        node.AnnounceLeadership(watched with { Term = 1001 });
        while (leadership.Current.Term < 1000)
            Assert.True(await leadership.MoveNextAsync());

        Assert.Equal(1000UL, leadership.Current.Term);
    }

    [Fact]
    public async Task A_watcher_sees_a_new_member_become_a_voter()
    {
        await using ShopCluster cluster = await ShopCluster.FormAsync();
        IConsensusService service = cluster.Get<IConsensusService>("n1");
        await cluster.StartAsync("n4");
        using var patience = new CancellationTokenSource(Eventually.Patience);
        await using IAsyncEnumerator<IReadOnlyList<NodeInfo>> members = service.WatchMembershipAsync(patience.Token).GetAsyncEnumerator();
        Assert.True(await members.MoveNextAsync());

        await service.AddNodeAsync("n4", "127.0.0.1", cluster.PeerPortOf("n4"));

        while (members.Current is not [_, _, _, { Id: "n4", Role: "follower" or "leader" }])
            Assert.True(await members.MoveNextAsync());
    }

    [Fact]
    public async Task Watchers_see_the_present_state_first_and_then_each_change()
    {
        await using ShopCluster cluster = await ShopCluster.FormAsync();
        string leader = await cluster.LeaderAsync();
        string next = ShopCluster.Founders.First(name => name != leader);
        IConsensusService service = cluster.Get<IConsensusService>(next);
        using var patience = new CancellationTokenSource(Eventually.Patience);
        await using IAsyncEnumerator<LeadershipInfo> leadership = service.WatchLeadershipAsync(patience.Token).GetAsyncEnumerator();
        await using IAsyncEnumerator<IReadOnlyList<NodeInfo>> members = service.WatchMembershipAsync(patience.Token).GetAsyncEnumerator();

        Assert.True(await leadership.MoveNextAsync());
        Assert.Equal((leader, false), (leadership.Current.LeaderId, leadership.Current.IsLeader));
        Assert.True(await members.MoveNextAsync());
        Assert.Equal(ShopCluster.Founders, members.Current.Select(static node => node.Id));

        LeadershipInfo moved = await service.TransferLeadershipAsync(next);
        ulong term = leadership.Current.Term;
        do
        {
            Assert.True(await leadership.MoveNextAsync());
            Assert.True(leadership.Current.Term >= term);
            term = leadership.Current.Term;
        }
        while (!leadership.Current.IsLeader);
        Assert.Equal((next, moved.Term), (leadership.Current.LeaderId, leadership.Current.Term));

        await service.RemoveNodeAsync(leader);
        Assert.True(await members.MoveNextAsync());
        Assert.Equal(ShopCluster.Founders.Where(name => name != leader), members.Current.Select(static node => node.Id));
    }
}
