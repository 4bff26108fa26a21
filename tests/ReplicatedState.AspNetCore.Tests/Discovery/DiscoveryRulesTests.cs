using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Tests.Configuration;

namespace ReplicatedState.AspNetCore.Tests.Discovery;

public sealed class DiscoveryRulesTests
{
    [Theory]
    [InlineData("""{ "type": "dynamic" }""", "there is no provider 'dynamic'")]
    [InlineData("""{ "type": "consul" }""", "needs discovery.endpoints")]
    [InlineData("""{ "type": "dns", "endpoints": ["nodes.test"] }""", "the name to look up is discovery.service_name")]
    [InlineData("""{ "type": "etcd", "endpoints": "http://root:secret@etcd.test" }""", "credentials belong in")]
    [InlineData("""{ "type": "dns", "ttl": "soon" }""", "discovery.ttl")]
    [InlineData("""{ "expected_nodes": 3 }""", "needs a provider")]
    public void A_mistake_stops_only_a_node_without_peers(string section, string sentence)
    {
        string json = $$"""{ "consensus": { "node_id": "n1", "discovery": {{section}} } }""";
        Configured.Json(json).RefusedWith(sentence);
        Assert.Contains(
            Configured.Json(json, ("CONSENSUS_PEERS", "n1=localhost:1")).Accepted().Report.Warnings,
            warning => warning.Contains(sentence, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("node_id is missing")]
    [InlineData("advertise_addr is missing")]
    [InlineData("forget its vote")]
    public void A_node_without_peers_needs_a_name_an_address_and_a_durable_store(string sentence) =>
        Configured.Environment(("CONSENSUS_DISCOVERY_TYPE", "dns"), ("CONSENSUS_STORAGE__TYPE", "memory")).RefusedWith(sentence);

    [Fact]
    public void A_later_source_replaces_all_endpoints() => Assert.Equal(
        ["c"],
        Configured.Json("""{ "consensus": { "discovery": { "endpoints": ["a", "b"] } } }""", ("CONSENSUS_DISCOVERY__ENDPOINTS__0", "c"))
            .Options.Discovery.Endpoints);

    [Theory]
    [InlineData("etcd", "etcd.test", "http://etcd.test:2379/")]
    [InlineData("consul", "[::1]:81/", "http://[::1]:81/")]
    [InlineData("consul", "HTTPS://proxy.test/consul", "https://proxy.test/consul/")]
    [InlineData("kubernetes", "api.test:6443", "https://api.test:6443/")]
    public void An_endpoint_may_omit_its_scheme_and_its_port(string type, string endpoint, string expected) =>
        Assert.Equal(expected, DiscoveryRules.UrlOf(new DiscoverySection { Type = type }, endpoint)?.AbsoluteUri);

    [Fact]
    public void With_bootstrap_never_a_node_only_joins()
    {
        using var parts = new ConfiguredParts(
            ("node_id", "n1"), ("advertise_addr", "localhost"), ("bootstrap", "never"),
            ("discovery.type", "custom"), ("discovery.expected_nodes", "3"));
        Assert.Equal(("n1", 0), (parts.Node.Name, parts.Node.ExpectedNodes));
    }

    [Theory]
    [InlineData("node.test:7000")]
    [InlineData("[::1]:7000")]
    [InlineData("http://node.test")]
    public void An_advertised_address_that_is_more_than_a_host_is_refused(string address) =>
        Configured.Environment(("CONSENSUS_ADVERTISE_ADDR", address)).RefusedWith("the port is advertise_port");
}
