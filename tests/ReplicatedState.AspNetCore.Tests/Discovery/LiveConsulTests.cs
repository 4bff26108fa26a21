using System.Text.Json.Nodes;
using ReplicatedState.AspNetCore.Discovery;
using ReplicatedState.Integration;
using ReplicatedState.Integration.Nodes;

namespace ReplicatedState.AspNetCore.Tests.Discovery;

/// <summary>Against a real Consul agent with ACLs. Debian has none.</summary>
[Trait("Category", "Live")]
public sealed class LiveConsulTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("consul-").FullName;
    private readonly int _port = Ports.Take();

    private string TokenFile => Path.Combine(_folder, "token");

    private DiscoverySection Options => new() { Endpoints = { $"127.0.0.1:{_port}" }, TokenFile = TokenFile };

    [Fact]
    public async Task A_cluster_forms_with_the_documented_rights_and_deregisters()
    {
        await using ChildProcess consul = Start();
        await PrepareAsync(consul);
        await using var trio = new DiscoveredTrio("consul", $"127.0.0.1:{_port}", ("token_file", TokenFile));

        await trio.StartAsync();
        await trio.AssertOneClusterAsync();
        await trio.StopPatientlyAsync();

        await ListsAsync(0, consul);
    }

    [Fact]
    public async Task A_node_leaves_the_catalog_after_the_token_of_its_first_registration_was_deleted()
    {
        await using ChildProcess consul = Start();
        string first = await PrepareAsync(consul);
        using var provider = new ConsulDiscovery(Options);
        await provider.RegisterAsync("n1", "n1:1", default);
        await ListsAsync(1, consul);

        await IssueTokenAsync();
        await provider.RegisterAsync("n1", "n1:1", default);
        await AdministerAsync(HttpMethod.Delete, $"acl/token/{first}");
        await provider.DeregisterAsync("n1", default);

        await ListsAsync(0, consul);
    }

    [Fact]
    public async Task A_failing_check_of_the_computer_hides_no_node_and_one_of_the_node_does()
    {
        await using ChildProcess consul = Start();
        await PrepareAsync(consul);
        using var provider = new ConsulDiscovery(Options);
        await AdministerAsync(HttpMethod.Put, "agent/check/register", new JsonObject { ["Name"] = "disk", ["TTL"] = "1h" });
        await provider.RegisterAsync("n1", "n1:1", default);
        await Eventually.HoldsAsync(
            "the computer's check",
            async () => (await AdministerAsync(HttpMethod.Get, "health/state/critical")).AsArray().Count == 1,
            () => consul.Output);

        await Eventually.HoldsAsync("the node", async () => await provider.FindAsync(default) is ["n1:1"], () => consul.Output);
        await AdministerAsync(HttpMethod.Put, "agent/check/fail/service:replicatedstate-n1-n1-1");
        await Eventually.HoldsAsync("no node", async () => await provider.FindAsync(default) is [], () => consul.Output);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private ChildProcess Start()
    {
        ChildProcess.Require("consul");
        string settings = $$"""
            disable_update_check = true
            primary_datacenter = "dc1"
            ports { http = {{_port}}, server = {{Ports.Take()}}, serf_lan = {{Ports.Take()}}, serf_wan = -1, dns = -1, grpc = -1 }
            acl { enabled = true, default_policy = "deny", tokens { master = "root", agent = "root" } }
            """;
        return new ChildProcess("consul", _folder, "agent", "-dev", "-bind=127.0.0.1", "-hcl", settings);
    }

    /// <summary>Waits for the agent, and issues a token with the rights that the manual names. Returns its accessor.</summary>
    private async Task<string> PrepareAsync(ChildProcess consul)
    {
        await Eventually.HoldsAsync(
            "Consul",
            async () => await Record.ExceptionAsync(() => AdministerAsync(HttpMethod.Get, "acl/token/self")) is null,
            () => consul.Output);
        const string Rules = """service "replicatedstate" { policy = "write" } node_prefix "" { policy = "read" }""";
        await AdministerAsync(HttpMethod.Put, "acl/policy", new JsonObject { ["Name"] = "node", ["Rules"] = Rules });
        return await IssueTokenAsync();
    }

    private async Task<string> IssueTokenAsync()
    {
        JsonNode token = await AdministerAsync(HttpMethod.Put, "acl/token", JsonNode.Parse("""{ "Policies": [{ "Name": "node" }] }"""));
        await File.WriteAllTextAsync(TokenFile, (string?)token["SecretID"]);
        return (string)token["AccessorID"]!;
    }

    private Task ListsAsync(int instances, ChildProcess consul) => Eventually.HoldsAsync(
        $"{instances} instances in the catalog",
        async () => (await AdministerAsync(HttpMethod.Get, "catalog/service/replicatedstate")).AsArray().Count == instances,
        () => consul.Output);

    private async Task<JsonNode> AdministerAsync(HttpMethod method, string path, JsonNode? body = null)
    {
        using var client = new ProviderClient(Options, "X-Consul-Token", static () => "root");
        return await client.CallAsync(method, $"v1/{path}", body, default).WaitAsync(Eventually.Patience);
    }
}
