using System.Net;
using System.Text.Json;
using ReplicatedState.AspNetCore.Tests.Calls;
using ReplicatedState.Integration;
using Answer = ReplicatedState.AspNetCore.Tests.Calls.ShopNode.Answer;

namespace ReplicatedState.AspNetCore.Tests.Administration;

/// <summary>What the routes for administration answer without other nodes, and to invalid requests.</summary>
public sealed class SingleNodeRouteTests : IAsyncLifetime
{
    private ShopNode _node = null!;

    public async ValueTask InitializeAsync()
    {
        _node = await ShopNode.StartAsync();
        await _node.ApplyAsync("""{"type": "Receive", "payload": {"article": "ink", "count": 5}}""");
        await Eventually.HoldsAsync("readiness", IsReadyAsync, static () => "");

        async Task<bool> IsReadyAsync()
        {
            using HttpResponseMessage answer = await _node.GetAsync("/consensus/health/ready");
            return answer.IsSuccessStatusCode;
        }
    }

    public async ValueTask DisposeAsync() => await _node.DisposeAsync();

    [Fact]
    public async Task The_cluster_is_described_with_the_members_of_the_contract()
    {
        JsonElement nodes = await GetAsync("/consensus/cluster/nodes");
        JsonElement node = nodes.GetProperty("nodes")[0];
        JsonElement status = await GetAsync("/consensus/cluster/status");
        JsonElement quorum = await GetAsync("/consensus/cluster/quorum?group=shop");
        JsonElement leader = await GetAsync("/consensus/leader");
        JsonElement health = await GetAsync("/consensus/health/detailed");

        Assert.Equal((1, true), (nodes.GetProperty("count").GetInt32(), nodes.GetProperty("has_quorum").GetBoolean()));
        Assert.Equal(("leader", "active"), (node.GetProperty("role").GetString(), node.GetProperty("status").GetString()));
        Assert.Equal(_node.PeerPort, node.GetProperty("port").GetInt32());
        string name = node.GetProperty("id").GetString()!;
        Assert.Equal(name, (await GetAsync($"/consensus/cluster/nodes/{name}")).GetProperty("id").GetString());
        Assert.Equal((1, 0, 1), (
            status.GetProperty("healthy_nodes").GetInt32(),
            status.GetProperty("unhealthy_nodes").GetInt32(),
            status.GetProperty("quorum_size").GetInt32()));
        Assert.Equal(("at_risk", 0), (quorum.GetProperty("status").GetString(), quorum.GetProperty("nodes_until_loss").GetInt32()));
        Assert.Equal((name, true), (leader.GetProperty("leader_id").GetString(), leader.GetProperty("is_leader").GetBoolean()));
        Assert.Equal((true, "healthy"), (health.GetProperty("healthy").GetBoolean(), health.GetProperty("status").GetString()));
        Assert.All(health.GetProperty("details").EnumerateArray(), static check => Assert.True(check.GetProperty("healthy").GetBoolean()));
    }

    [Fact]
    public async Task A_snapshot_is_on_the_disk_with_the_size_and_hash_of_the_answer()
    {
        Answer taken = await _node.PostAsync("/consensus/snapshot", "{}");

        Assert.True(taken.Status == HttpStatusCode.OK, taken.Text);
        Assert.Equal("snapshot created successfully", taken["message"].GetString());
        Assert.True(taken["index"].GetUInt64() > 0 && taken["term"].GetUInt64() > 0 && taken["size"].GetInt64() > 0);
        Assert.Matches("^[0-9a-f]{64}$", taken["checksum"].GetString());
        JsonElement stats = default;
        await Eventually.HoldsAsync(
            "the statistics to count the snapshot",
            async () =>
            {
                stats = (await GetAsync("/consensus/status")).GetProperty("stats");
                return stats.GetProperty("snapshots_total").GetInt64() == 1;
            },
            () => stats.ToString());
        Assert.Equal(taken["size"].GetInt64(), stats.GetProperty("snapshot_bytes").GetInt64());
    }

    [Theory]
    [InlineData("cluster/nodes", """{"node_id": "n4", "address": "n4"}""", 400, "The body has no 'port'.")]
    [InlineData(
        "cluster/nodes",
        """{"node_id": "n4", "address": "n4", "port": 70000}""",
        400,
        "'port' is 70000, and must be a number from 1 to 65535.")]
    [InlineData("cluster/nodes", """{"node_id": "n4", "address": "n4:7000", "port": 7000}""", 400, "'address' is 'n4:7000', and must be")]
    [InlineData(
        "cluster/nodes",
        """{"node_id": "n4", "adress": "n4", "port": 7000}""",
        400,
        "The body has an unknown member 'adress'; there are: node_id,")]
    [InlineData("cluster/nodes", """{"node_id": "n4", "NodeId": "n5"}""", 400, "The body has 'NodeId' twice.")]
    [InlineData("cluster/nodes", "node_id=n4", 400, "The body is no JSON: ")]
    [InlineData("cluster/nodes?wait=maybe", """{"nodeId": "n4", "Address": "n4", "PORT": 7000}""", 400, "The parameter 'wait' is 'maybe'")]
    [InlineData("cluster/nodes?timeout=5", """{"node_id": "n4", "address": "n4", "port": 7000}""", 400, "timeout: '5' has no unit")]
    [InlineData("leader/transfer", "{}", 400, "The body has no 'target_node_id'.")]
    [InlineData("leader/transfer", """{"target_node_id": "n9"}""", 404, "The cluster has no member 'n9'.")]
    [InlineData("leader/transfer?group=none", """{"target_node_id": "n9"}""", 404, "This node has no group 'none'; there are: ")]
    [InlineData("leader/stepdown", "{}", 409, "No other voter is near enough to take over.")]
    [InlineData("nodes/remove", """{"node_id": "n9"}""", 404, "The cluster has no member 'n9'.")]
    [InlineData("cluster/nodes/n9/readmit", "{}", 404, "The cluster has no member 'n9'.")]
    public async Task An_invalid_request_is_refused_with_its_cause(string route, string body, int status, string cause)
    {
        Answer refused = await _node.PostAsync($"/consensus/{route}", body);

        Assert.Equal((status, "application/problem+json"), ((int)refused.Status, refused.ContentType));
        Assert.StartsWith(cause, refused["error"].GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unknown_node_is_not_found()
    {
        using HttpResponseMessage answer = await _node.GetAsync("/consensus/cluster/nodes/n%209");

        Assert.Equal(HttpStatusCode.NotFound, answer.StatusCode);
        string text = await answer.Content.ReadAsStringAsync();
        Assert.Contains("node not found: the cluster has no member 'n 9'.", text, StringComparison.Ordinal);
    }

    private async Task<JsonElement> GetAsync(string path)
    {
        using HttpResponseMessage answer = await _node.GetAsync(path);
        string text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, text);
        using var document = JsonDocument.Parse(text);
        return document.RootElement.Clone();
    }
}
