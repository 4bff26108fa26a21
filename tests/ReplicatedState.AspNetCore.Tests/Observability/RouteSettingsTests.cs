using System.Net;

namespace ReplicatedState.AspNetCore.Tests.Observability;

public sealed class RouteSettingsTests
{
    [Fact]
    public async Task Without_the_administration_only_status_health_and_metrics_exist_under_the_configured_prefix()
    {
        await using var node = new ObservedNode("n1") { Keys = { ["admin_api.enabled"] = "false", ["admin_api.path_prefix"] = "/raft" } };
        await node.StartAsync();

        foreach (string route in (string[])["health", "health/detailed", "status", "metrics"])
            await node.AnswersAsync($"/raft/{route}", HttpStatusCode.OK);
        foreach (string route in (string[])["/consensus/health", "/raft/cluster/nodes", "/raft/leader/stepdown"])
            Assert.Equal(HttpStatusCode.NotFound, (await node.GetAsync(route)).Status);
    }

    [Fact]
    public async Task Metrics_need_a_viewer_whose_key_can_be_replaced_while_the_node_runs()
    {
        const string First = "the-first-key-of-prometheus";
        const string Second = "the-second-key-of-prometheus";
        await using var node = new ObservedNode("n1");
        (node.Keys["admin_api.enable_auth"], node.Keys["admin_api.api_key"]) = ("true", "the administrator's");
        (node.Keys["admin_api.users.prometheus.role"], node.Keys["admin_api.users.prometheus.api_key"]) = ("viewer", First);
        await node.StartAsync();
        Assert.Equal(HttpStatusCode.Unauthorized, (await node.GetAsync("metrics")).Status);
        Assert.Equal(HttpStatusCode.OK, (await node.GetAsync("metrics", First)).Status);

        node.Change("admin_api.users.prometheus.api_key", Second);

        Assert.Equal(HttpStatusCode.Unauthorized, (await node.GetAsync("metrics", First)).Status);
        Assert.Equal(HttpStatusCode.OK, (await node.GetAsync("metrics", Second)).Status);
        Assert.Contains(node.Log.Messages, static line => line.EndsWith("has taken over admin_api.users.", StringComparison.Ordinal));

        node.Change("admin_api.api_key", First);
        Assert.Equal(HttpStatusCode.OK, (await node.GetAsync("metrics", First)).Status);
    }
}
