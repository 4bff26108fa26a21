using System.Text.Json.Nodes;
using ReplicatedState.AspNetCore.Discovery;
using ReplicatedState.AspNetCore.Tests.Security;
using ReplicatedState.Integration;
using ReplicatedState.Integration.Nodes;

namespace ReplicatedState.AspNetCore.Tests.Discovery;

/// <summary>Against etcd.</summary>
public sealed class EtcdDiscoveryTests : IDisposable
{
    private readonly string _data = Directory.CreateTempSubdirectory("etcd-").FullName;
    private readonly DiscoverySection _options = new() { Type = "etcd", Endpoints = { $"127.0.0.1:{Ports.Take()}" } };

    [Fact]
    public async Task A_cluster_forms_past_a_dead_endpoint_deregisters_and_restarts_while_etcd_is_down()
    {
        await using var trio = new DiscoveredTrio("etcd", $"127.0.0.1:{Ports.Take()}, {_options.Endpoints[0]}", ("ttl", "1h"));
        await using (await ServeAsync())
        {
            await trio.StartAsync();
            await trio.AssertOneClusterAsync();
            await trio.StopPatientlyAsync();
            using var reader = new EtcdDiscovery(_options);
            await trio.Nodes[0].HoldsAsync("no key", async () => (await reader.FindAsync(default)).Count == 0);
        }

        await trio.StartAsync();
        await trio.AssertOneClusterAsync(before: 1);

        await trio.StopAsync();
        await trio.StartAsync(DiscoveredTrio.OtherHosts[..1]);
        await trio.Nodes[0].HoldsAsync("the provider as a cause", async () =>
            (await trio.Nodes[0].GetAsync("health/ready")).Text.Contains("; discovery fails: ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_expired_lease_is_replaced_and_an_old_process_does_not_deregister_its_successor()
    {
        using var authority = new TestAuthority();
        await using ChildProcess etcd = await ServeMutualTlsAsync(authority);
        using EtcdDiscovery old = new(_options), successor = new(_options);
        _options.Ttl = TimeSpan.FromSeconds(2);
        Exception? failure = null;
        await Eventually.HoldsAsync(
            "a registration before its short lease has expired",
            async () => (failure = await Record.ExceptionAsync(() => old.RegisterAsync("n1", "old:1", default)))
                ?.Message.Contains("lease not found", StringComparison.Ordinal) != true,
            () => $"{failure}");
        Assert.Null(failure);
        while ((await old.FindAsync(default)).Count > 0)
            await old.WaitForChangeAsync(default).WaitAsync(Eventually.Patience);

        _options.Ttl = TimeSpan.FromHours(1);
        await old.RegisterAsync("n1", "old:1", default);
        await old.RegisterAsync("n1", "old:1", default);
        Assert.Equal(["old:1"], await old.FindAsync(default));
        Assert.Single((await PostAsync("lease/leases", "{}"))["leases"]!.AsArray());
        await successor.RegisterAsync("n1", "old:1", default);
        await old.DeregisterAsync("n1", default);
        Assert.Equal(["old:1"], await successor.FindAsync(default));
    }

    [Fact]
    public async Task A_call_without_TLS_or_without_a_certificate_names_the_missing_key()
    {
        using var authority = new TestAuthority();
        await using ChildProcess etcd = await ServeMutualTlsAsync(authority);
        using var plain = new EtcdDiscovery(new DiscoverySection { Type = "etcd", Endpoints = { _options.Endpoints[0] } });
        using var anonymous =
            new EtcdDiscovery(new DiscoverySection { Type = "etcd", Endpoints = { _options.Endpoints[0] }, CaFile = authority.CaFile });

        Assert.Matches("discovery.ca_file", (await Assert.ThrowsAsync<HttpRequestException>(() => plain.FindAsync(default))).Message);
        Assert.Matches("discovery.cert_file", (await Assert.ThrowsAsync<HttpRequestException>(() => anonymous.FindAsync(default))).Message);
    }

    [Fact]
    public async Task Nodes_of_one_name_do_not_hide_each_other_and_may_have_credentials_that_etcd_does_not_ask_for()
    {
        await using ChildProcess etcd = await ServeAsync();
        (_options.Username, _options.Password) = ("root", "secret");
        using EtcdDiscovery member = new(_options), stranger = new(_options);
        await member.RegisterAsync("n1", "a:1", default);
        await stranger.RegisterAsync("n1", "b:1", default);
        Assert.Equal(["a:1", "b:1"], await stranger.FindAsync(default));
    }

    [Fact]
    public async Task A_user_signs_in_and_does_so_again_when_the_token_has_become_invalid()
    {
        await using ChildProcess etcd = await ServeAsync("--bcrypt-cost=4");
        const string Root = """{ "name": "root", "password": "secret" }""";
        await PostAsync("auth/user/add", Root);
        await PostAsync("auth/user/grant", """{ "user": "root", "role": "root" }""");
        await PostAsync("auth/enable", "{}");
        using var provider = new EtcdDiscovery(_options);
        await Assert.ThrowsAsync<HttpRequestException>(() => provider.FindAsync(default));

        (_options.Username, _options.Password) = ("root", "secret");
        Assert.Empty(await provider.FindAsync(default));
        await PostAsync("auth/user/changepw", Root, (string)(await PostAsync("auth/authenticate", Root))["token"]!);
        await provider.RegisterAsync("n1", "n1:1", default);
        Assert.True(await provider.WaitForChangeAsync(default).WaitAsync(Eventually.Patience));
        Assert.Equal(["n1:1"], await provider.FindAsync(default));
    }

    public void Dispose() => Directory.Delete(_data, recursive: true);

    private async Task<JsonNode> PostAsync(string method, string json, string token = "")
    {
        using var client = new ProviderClient(_options, "Authorization", () => token);
        return await client.CallAsync(HttpMethod.Post, $"v3/{method}", JsonNode.Parse(json), default).WaitAsync(Eventually.Patience);
    }

    private Task<ChildProcess> ServeMutualTlsAsync(TestAuthority authority)
    {
        string certificate = authority.Issue("etcd.pem", ["etcd"]);
        (_options.CaFile, _options.CertFile) = (authority.CaFile, authority.Issue("node.pem", ["n1"]));
        return ServeAsync(
            $"--cert-file={certificate}", $"--key-file={certificate}", $"--trusted-ca-file={authority.CaFile}", "--client-cert-auth");
    }

    private async Task<ChildProcess> ServeAsync(params string[] more)
    {
        ChildProcess.Require("etcd");
        string url = $"{(_options.CaFile.Length > 0 ? "https" : "http")}://{_options.Endpoints[0]}";
        string peer = $"http://127.0.0.1:{Ports.Take()}";
        var etcd = new ChildProcess("etcd", _data, [
            $"--listen-client-urls={url}", $"--advertise-client-urls={url}", $"--listen-peer-urls={peer}",
            $"--initial-advertise-peer-urls={peer}", $"--initial-cluster=default={peer}", .. more]);
        try
        {
            Exception? failure = null;
            await Eventually.HoldsAsync(
                "etcd",
                async () => (failure = await Record.ExceptionAsync(() => PostAsync("lease/leases", "{}"))) is null,
                () => $"{failure}\n{etcd.Output}");
            return etcd;
        }
        catch
        {
            await etcd.DisposeAsync();
            throw;
        }
    }
}
