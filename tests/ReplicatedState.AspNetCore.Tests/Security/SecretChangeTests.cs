using System.Net;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Security;
using ReplicatedState.AspNetCore.Tests.Observability;
using ReplicatedState.Client;

namespace ReplicatedState.AspNetCore.Tests.Security;

public sealed class SecretChangeTests
{
    private const string First = "the-secret-of-the-start";
    private const string Old = "the-secret-from-before";
    private const string New = "the-secret-from-here-on";

    [Theory]
    [InlineData("security.cluster_token", "security.accepted_token", "grpc")]
    [InlineData("security.cluster_token", "security.accepted_token", "tcp")]
    [InlineData("admin_api.api_key", "admin_api.users.other.api_key", "grpc")]
    [InlineData("admin_api.api_key", "admin_api.users.other.api_key", "tcp")]
    public async Task Nodes_pass_commands_on_in_the_middle_of_a_change_of_their_secret(string used, string accepted, string transport)
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync(node =>
        {
            node.Keys["transport.type"] = transport;
            (node.Keys["admin_api.enable_auth"], node.Keys["admin_api.users.other.role"]) = ("true", "admin");
            (node.Keys[used], node.Keys[accepted]) = node == trio.Leader ? (New, Old) : (Old, New);
        });

        foreach (ObservedNode node in trio.Nodes)
            Assert.Equal(7, await node.Stock.PutAsync(7));
    }

    [Theory]
    [InlineData("grpc")]
    [InlineData("tcp")]
    public async Task A_key_that_is_taken_back_ends_the_open_stream_of_its_client(string transport)
    {
        await using var node = new ObservedNode("n1") { Keys = { ["admin_api.enable_auth"] = "true", ["transport.type"] = transport } };
        (node.Keys["admin_api.users.billing.role"], node.Keys["admin_api.users.billing.api_key"]) = ("operator", Old);
        await node.StartAsync();
        await using var client = new ReplicatedStateClient(new() { Endpoints = { node.PeerAddress }, Security = { ApiKey = Old } });
        var stock = new StockClient(client.Machine("stock"));
        await stock.PutAsync(1);

        node.Change("admin_api.users.billing.api_key", New);

        await Assert.ThrowsAsync<UnauthenticatedException>(() => stock.LastAsync().AsTask());
    }

    [Fact]
    public async Task An_admin_key_that_was_set_and_replaced_without_a_restart_ends_the_open_stream_of_its_client()
    {
        await using var node = new ObservedNode("n1") { Keys = { ["admin_api.enable_auth"] = "true", ["admin_api.api_key"] = First } };
        await node.StartAsync();
        node.Change("admin_api.api_key", Old);
        await using var client = new ReplicatedStateClient(new() { Endpoints = { node.PeerAddress }, Security = { ApiKey = Old } });
        var stock = new StockClient(client.Machine("stock"));
        await stock.PutAsync(1);

        node.Change("admin_api.api_key", New);

        await Assert.ThrowsAsync<UnauthenticatedException>(() => stock.LastAsync().AsTask());
    }

    [Theory]
    [InlineData("billing", true)]
    [InlineData("dashboard", false)]
    public async Task A_key_that_changes_while_a_stream_opens_ends_only_the_stream_of_that_caller(string caller, bool isRevoked)
    {
        await using var node = new ObservedNode("n1") { Keys = { ["admin_api.enable_auth"] = "true" } };
        (node.Keys["admin_api.users.billing.role"], node.Keys["admin_api.users.billing.api_key"]) = ("operator", Old);
        (node.Keys["admin_api.users.dashboard.role"], node.Keys["admin_api.users.dashboard.api_key"]) = ("viewer", First);
        await node.StartAsync();
        CallerAuthentication callers = node.Get<CallerAuthentication>();
        AdminApiSection whenAuthenticated = callers.Section;
        node.Change("admin_api.users.billing.api_key", New);
        bool wasRevoked = false;

        using IDisposable watching = callers.Watch(caller, whenAuthenticated, () => wasRevoked = true);

        Assert.Equal(isRevoked, wasRevoked);
    }

    [Theory]
    [InlineData("replicatedstate.peer.v1.Peer/Control")]
    [InlineData("REPLICATEDSTATE.peer.v1.Peer/Control")]
    public async Task A_stream_for_peers_needs_the_token_in_every_letter_case(string path)
    {
        await using var node = new ObservedNode("n1") { Keys = { ["security.cluster_token"] = Old } };
        await node.StartAsync();
        using var http = new HttpClient();
        (http.DefaultRequestVersion, http.DefaultVersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);

        using HttpResponseMessage answer = await http.PostAsync(
            $"http://{node.PeerAddress}/{path}", new ByteArrayContent([]) { Headers = { ContentType = new("application/grpc") } });

        Assert.Equal(["CONSENSUS_UNAUTHENTICATED"], answer.Headers.GetValues("consensus-error"));
    }

    [Theory]
    [InlineData(-1, false, "expired on")]
    [InlineData(1, false, "may not be used by a client")]
    [InlineData(1, true, "which security.ca_file doesn't contain")]
    public async Task A_running_node_keeps_its_certificate_if_the_next_one_would_be_refused(int days, bool isForeign, string reason)
    {
        using var authority = new TestAuthority();
        using var other = new TestAuthority("Another authority");
        await using var node = new ObservedNode("n1") { Keys = { ["security.enable_mtls"] = "true" } };
        (node.Keys["security.ca_file"], node.Keys["security.cert_file"]) = (authority.CaFile, authority.Issue("n1.pem", ["n1"]));
        await node.StartAsync();

        string next = (isForeign ? other : authority).Issue("next.pem", ["n1"], days, isForServersOnly: true);
        File.Move(next, node.Keys["security.cert_file"], overwrite: true);

        await node.HoldsAsync("the warning", async () =>
            await node.MetricAsync("""certificate_expiry_seconds{file="security.cert_file"}""") > TimeSpan.FromDays(80).TotalSeconds
            && node.Log.Messages.Any(line => line.Contains("keeps the certificates from before") && line.Contains(reason)));
    }
}
