using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using ReplicatedState.AspNetCore.Tests.Calls;
using Reply = ReplicatedState.AspNetCore.Tests.Administration.ShopCluster.Reply;

namespace ReplicatedState.AspNetCore.Tests.Administration;

/// <summary>The routes for administration on running clusters, from leaders and followers.</summary>
public sealed class ClusterRouteTests
{
    [Fact]
    public async Task A_node_that_is_not_up_yet_is_added_through_a_follower_and_removed_again()
    {
        await using ShopCluster cluster = await ShopCluster.FormAsync(KeepLeaders);
        string leader = await cluster.LeaderAsync();
        string follower = ShopCluster.Founders.First(name => name != leader);
        string addition = $$"""{"node_id": "n4", "address": "localhost", "port": {{cluster.PeerPortOf("n4")}}}""";

        Task<Reply> first = cluster.PostAsync(follower, "cluster/nodes?timeout=90s", addition);
        Task<Reply> second = cluster.PostAsync("n1", "nodes/add?timeout=90s", addition);
        await cluster.StartAsync("n4");
        Reply added = await first;

        Assert.True(added.Status == HttpStatusCode.Created, added.Text);
        Assert.Equal("node added successfully", added["message"].GetString());
        JsonElement node = added["node"];
        Assert.Equal(("n4", "127.0.0.1"), (node.GetProperty("id").GetString(), node.GetProperty("address").GetString()));
        Assert.Equal(cluster.PeerPortOf("n4"), node.GetProperty("port").GetInt32());
        Assert.Equal("follower", node.GetProperty("role").GetString());
        // The second request joined the same change, or came after it.
        Assert.Contains((await second).Status, new[] { HttpStatusCode.Created, HttpStatusCode.Conflict });
        Assert.Equal(4, (await cluster.GetAsync(follower, "cluster/nodes"))["count"].GetInt32());
        Reply again = await cluster.PostAsync("n2", "cluster/nodes", addition);
        Assert.Equal((HttpStatusCode.Conflict, "member_exists"), (again.Status, again["reason"].GetString()));

        await cluster.ReadyAsync("n4");
        Reply removed = await cluster.SendAsync(HttpMethod.Delete, "n4", "cluster/nodes/n4");
        Assert.True(removed.Status == HttpStatusCode.OK, removed.Text);
        Assert.Equal("node removed successfully", removed["message"].GetString());
        await cluster.HoldsAsync(
            "n4 to be gone", async () => (await cluster.GetAsync("n1", "cluster/nodes/n4")).Status == HttpStatusCode.NotFound, "n1");
        // A repeated request joins the removal as long as the records still hold the node.
        await cluster.HoldsAsync(
            "a further removal to find no node",
            async () => (await cluster.SendAsync(HttpMethod.Delete, "n1", "cluster/nodes/n4")).Status == HttpStatusCode.NotFound,
            "n1");
    }

    [Fact]
    public async Task The_headers_describe_the_group_that_the_request_names()
    {
        await using ShopCluster cluster = await ShopCluster.FormAsync(
            KeepLeaders, static node => node.AddStateMachine<Shop>("north").AddStateMachine<Shop>("south"));
        Reply main = await cluster.GetAsync("n1", "leader");
        string other = ShopCluster.Founders.First(name => name != main.Headers.GetValueOrDefault("X-Consensus-Leader-ID"));
        Reply moved = await cluster.PostAsync("n1", "leader/transfer?group=north", $$"""{"target_node_id": "{{other}}"}""");
        Assert.True(moved.Status == HttpStatusCode.OK, moved.Text);

        Reply north = await cluster.GetAsync("n1", "leader?group=north");

        Assert.Equal(other, north.Headers["X-Consensus-Leader-ID"]);
    }

    [Fact]
    public async Task A_node_that_is_elsewhere_than_the_request_says_is_not_added()
    {
        await using ShopCluster cluster = await ShopCluster.FormAsync();
        await cluster.StartAsync("n4");

        Reply refused = await cluster.PostAsync(
            "n2", "cluster/nodes", $$"""{"node_id": "n4", "address": "127.0.0.1", "port": {{cluster.PeerPortOf("n4") + 1}}}""");

        Assert.Equal((HttpStatusCode.Conflict, "rejected"), (refused.Status, refused["reason"].GetString()));
        Assert.StartsWith(
            $"'n4' says that it is reached at 127.0.0.1:{cluster.PeerPortOf("n4")}",
            refused["error"].GetString(),
            StringComparison.Ordinal);
        Assert.Equal(3, (await cluster.GetAsync("n1", "nodes"))["total"].GetInt32());
    }

    [Fact]
    public async Task Leadership_moves_through_any_node_and_is_known_there_when_the_answer_comes()
    {
        await using ShopCluster cluster = await ShopCluster.FormAsync(KeepLeaders);
        string leader = await cluster.LeaderAsync();
        string[] others = [.. ShopCluster.Founders.Where(name => name != leader)];
        ulong term = (await cluster.GetAsync(leader, "leader"))["term"].GetUInt64();

        Reply moved = await cluster.PostAsync(others[0], "leader/transfer", $$"""{"target_node_id": "{{others[1]}}"}""");
        Reply now = await cluster.GetAsync(others[0], "leader");

        Assert.True(moved.Status == HttpStatusCode.OK, moved.Text);
        Assert.Equal((others[1], others[1]), (moved["target"].GetString(), moved["leader_id"].GetString()));
        Assert.True(moved["term"].GetUInt64() > term);
        Assert.Equal((others[1], false, "follower"), (
            now["leader_id"].GetString(), now["is_leader"].GetBoolean(), now["current_role"].GetString()));
        Assert.Equal(
            (others[0], "false", others[1]),
            (now.Headers["X-Consensus-Node-ID"], now.Headers["X-Consensus-Leader"], now.Headers["X-Consensus-Leader-ID"]));

        // The answer didn't wait for the former leader, which would take the transfer for its own stepdown.
        await cluster.HoldsAsync(
            "the new leader", async () => (await cluster.GetAsync(leader, "leader"))["leader_id"].GetString() == others[1], leader);
        Reply stepped = await cluster.PostAsync(leader, "leadership/stepdown");
        Assert.True(stepped.Status == HttpStatusCode.OK, stepped.Text);
        Assert.NotEqual(others[1], stepped["leader_id"].GetString());

        Reply unknown = await cluster.PostAsync(leader, "leader/transfer", """{"target_node_id": "n9"}""");
        Assert.Equal((HttpStatusCode.NotFound, "unknown_member"), (unknown.Status, unknown["reason"].GetString()));
    }

    [Fact]
    public async Task A_wiped_node_names_the_route_that_readmits_it()
    {
        await using ShopCluster cluster = await ShopCluster.FormAsync();
        await cluster.StopAsync("n3");
        Directory.Delete(cluster.DataOf("n3"), recursive: true);
        await cluster.StartAsync("n3");
        string error = "";
        await cluster.HoldsAsync(
            "n3 to be refused",
            async () =>
            {
                error = (await cluster.GetAsync("n3", "health"))["error"].GetString() ?? "";
                return error.Contains("WipedNode", StringComparison.Ordinal);
            },
            "n3");

        Assert.Contains("POST /consensus/cluster/nodes/n3/readmit", error, StringComparison.Ordinal);
        Reply readmitted = await cluster.PostAsync("n1", "cluster/nodes/n3/readmit?timeout=90s");

        Assert.True(readmitted.Status == HttpStatusCode.OK, readmitted.Text);
        await cluster.ReadyAsync("n3");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_caller_that_does_not_wait_can_ask_how_the_change_ended(bool asksLeader)
    {
        await using ShopCluster cluster = await ShopCluster.FormAsync(KeepLeaders);
        string leader = (await cluster.GetAsync("n1", "leader?group=system"))["leader_id"].GetString()!;
        string asked = ShopCluster.Founders.First(name => name == leader == asksLeader);

        Reply begun = await cluster.PostAsync(
            asked, "cluster/nodes?wait=false&timeout=5s", """{"node_id": "n4", "address": "n4.example", "port": 7000}""");
        Assert.Equal((HttpStatusCode.Accepted, "running"), (begun.Status, begun["status"].GetString()));
        Assert.Equal($"/consensus/cluster/changes/{begun["change_id"].GetString()}", begun.Headers["Location"]);

        Reply change = begun;
        await cluster.HoldsAsync(
            "the change to end",
            async () =>
            {
                change = await cluster.GetAsync(asked, $"cluster/changes/{begun["change_id"].GetString()}");
                return change["status"].GetString() != "running";
            },
            asked);
        Assert.Equal("failed", change["status"].GetString());
        // A follower gives up shortly after the leader, and may do so before the leader's reason has arrived.
        Assert.Matches(asksLeader ? "n4" : "n4|not seen to end in time", change["error"].GetString());
        Assert.Equal(HttpStatusCode.NotFound, (await cluster.GetAsync(asked, "cluster/changes/none")).Status);
    }

    /// <summary>A pause of a busy computer starts no election.</summary>
    private static void KeepLeaders(WebApplicationBuilder builder, string name)
    {
        builder.Configuration["consensus:raft:election_timeout_min"] = "5s";
        builder.Configuration["consensus:raft:election_timeout_max"] = "8s";
    }
}
