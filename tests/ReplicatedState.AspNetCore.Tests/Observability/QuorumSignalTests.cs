using System.Net;
using System.Text.Json.Nodes;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.AspNetCore.Tests.Service;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Tests.Observability;

/// <summary>Health, routes and dashboard must not show a quorum where no command can be committed.</summary>
public sealed class QuorumSignalTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_leader_whose_followers_have_full_or_hanging_disks_is_degraded_and_stays_ready(bool hang)
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync();
        await trio.Leader.Stock.PutAsync(1);
        var end = new TaskCompletionSource();
        try
        {
            foreach (ObservedNode follower in trio.Nodes[1..])
            {
                if (hang)
                    follower.Computer.OnSync = end.Task.Wait;
                else
                    follower.Computer.Free = 1;
            }

            Task put = hang ? trio.Leader.Stock.PutAsync(1).AsTask() : Task.CompletedTask;

            await ReportsAsync("health/detailed", "can store commands. ", "\"degraded\"", hang ? "its disk stalls" : "takes no writes");
            await ReportsAsync("cluster/quorum", "\"no_quorum\"", "\"has_quorum\": true");
            await trio.Leader.AnswersAsync("health/ready", HttpStatusCode.OK);

            trio.Nodes[1].Computer.Free = 1L << 40;
            end.SetResult();
            await ReportsAsync("health/detailed", "a majority of the voters can commit");
            await put;
        }
        finally
        {
            end.TrySetResult();
        }

        Task ReportsAsync(string route, params string[] texts) =>
            trio.Leader.HoldsAsync(texts[0], async () => texts.All((await trio.Leader.GetAsync(route)).Text.Contains));
    }

    [Fact]
    public async Task A_followers_dashboard_shows_the_quorum_as_the_leader_sees_it()
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync();
        using EventReader reader = await EventReader.OpenAsync(trio.Nodes[1].HttpAddress, "ui/stream");
        Assert.NotNull(await ShowsAsync("healthy"));

        trio.Nodes[2].Computer.Free = 1;

        Assert.NotNull(await ShowsAsync("at_risk"));

        Task<JsonNode?> ShowsAsync(string status) => reader.NextAsync("message", frame => (string?)frame["quorum"]!["status"] == status);
    }

    [Fact]
    public async Task The_checks_cover_every_group_and_fail_in_a_cluster_that_a_recovery_has_replaced()
    {
        await using var node = new ObservedNode("n1");
        await node.StartAsync();
        await node.ReadyAsync();
        NodeStatus status = node.Get<ReplicatedNode>().Status;
        GroupStatus north = status.Groups[^1] with { Name = "north", Role = RaftRole.Follower, Leader = RaftId.None, LeaderName = null };
        NodeStatus withNorth = status with { Groups = [.. status.Groups, north] };

        Assert.Null(HealthReporter.NoLeaderOf(status) ?? HealthReporter.NoQuorumOf(status));
        Assert.Equal("No leader is known for group 'north'.", HealthReporter.NoLeaderOf(withNorth));
        Assert.Equal("No majority of the voters is known to be there for group 'north'.", HealthReporter.NoQuorumOf(withNorth));
        Assert.False(GroupSelection.HasQuorum(status with { IsSuperseded = true }, status.Groups[0]));
    }
}
