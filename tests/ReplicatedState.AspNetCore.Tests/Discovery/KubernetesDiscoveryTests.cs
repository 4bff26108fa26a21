using ReplicatedState.AspNetCore.Discovery;
using ReplicatedState.AspNetCore.Tests.Security;
using ReplicatedState.Integration;

namespace ReplicatedState.AspNetCore.Tests.Discovery;

public sealed class KubernetesDiscoveryTests
{
    [Fact]
    public async Task A_cluster_of_unready_pods_forms_with_mutual_TLS_when_the_last_one_is_listed()
    {
        await using var api = new FakeKubernetes();
        await api.StartAsync();
        api.AddSlice();
        api.AddSlice(DiscoveredTrio.Hosts[..2]);
        using var authority = new TestAuthority();
        await using var trio = new DiscoveredTrio(
            "kubernetes", api.Url,
            ("namespace", "shop"), ("service_name", "stock"), ("token_file", api.PathOf("token")), ("ca_file", api.PathOf("ca.crt")));
        trio.Set("security.enable_mtls", "true");
        trio.Set("security.ca_file", authority.CaFile);
        Array.ForEach(trio.Nodes, node => node.Keys["security.cert_file"] = authority.Issue($"{node.Name}.pem", [node.Name]));
        await trio.StartAsync();
        await trio.Nodes[0].HoldsAsync("the reason", async () =>
            (await trio.Nodes[0].GetAsync("health/ready")).Text.Contains("waiting for 1 more of 3 nodes", StringComparison.Ordinal));
        api.AddSlice(DiscoveredTrio.Hosts[1..]); // a pod may be in two slices
        await trio.AssertOneClusterAsync();
    }

    [Fact]
    public async Task A_watch_resumes_at_its_bookmark_with_the_rotated_token()
    {
        await using var api = new FakeKubernetes();
        using KubernetesDiscovery provider = await InPodAsync(api);
        Assert.Empty(await provider.FindAsync(default));
        Task<bool> change = provider.WaitForChangeAsync(default);
        await UntilAsync(() => !api.Watches.IsEmpty);
        api.RotateToken();
        int bookmark = api.EndWatches();
        await UntilAsync(() => api.Watches.Contains(bookmark));
        Assert.False(change.IsCompleted);
        api.AddSlice("127.0.0.9");
        Assert.True(await change.WaitAsync(Eventually.Patience));
        Assert.Equal(["127.0.0.9:7"], await provider.FindAsync(default));
    }

    [Fact]
    public async Task A_pod_of_a_dual_stack_service_is_listed_once()
    {
        await using var api = new FakeKubernetes();
        using KubernetesDiscovery provider = await InPodAsync(api);
        api.AddSlice("fd00::8", "fd00::9");
        api.AddSlice("127.0.0.8");
        Assert.Equal(["127.0.0.8:7", "[fd00::9]:7"], await provider.FindAsync(default));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_expired_version_leads_to_a_new_list(bool byStatus)
    {
        await using var api = new FakeKubernetes { ExpiresByStatus = byStatus };
        using KubernetesDiscovery provider = await InPodAsync(api);
        await provider.FindAsync(default);
        api.Compact();
        Assert.True(await provider.WaitForChangeAsync(default).WaitAsync(Eventually.Patience));
        await provider.FindAsync(default);
        api.AddSlice("127.0.0.9");
        await provider.WaitForChangeAsync(default).WaitAsync(Eventually.Patience);
        Assert.Single(api.Watches);
    }

    [Fact]
    public async Task A_configured_endpoint_must_be_trusted_and_never_gets_the_token_of_the_pod()
    {
        await using var api = new FakeKubernetes();
        await api.StartAsync();
        var options = new DiscoverySection { Endpoints = { api.Url } };
        using var provider = new KubernetesDiscovery(options, 7, AccountOf(api));
        Assert.Matches("discovery.ca_file", (await Assert.ThrowsAsync<HttpRequestException>(() => provider.FindAsync(default))).Message);
        options.CaFile = api.PathOf("ca.crt");
        Assert.Matches("answers 401", (await Assert.ThrowsAsync<HttpRequestException>(() => provider.FindAsync(default))).Message);
    }

    [Fact]
    public async Task Kubectl_lists_and_watches_the_same_slices()
    {
        ChildProcess.Require("kubectl");
        await using var api = new FakeKubernetes();
        await api.StartAsync();
        api.AddSlice("127.0.0.8");
        await File.WriteAllTextAsync(api.PathOf("config"), $$"""
            apiVersion: v1
            kind: Config
            clusters: [{ name: fake, cluster: { server: "{{api.Url}}", certificate-authority: ca.crt } }]
            users: [{ name: pod, user: { token: "{{api.Token}}" } }]
            contexts: [{ name: test, context: { cluster: fake, user: pod, namespace: shop } }]
            current-context: test
            """);
        await using var kubectl = new ChildProcess(
            "env", api.PathOf(""), "-i", $"PATH={Environment.GetEnvironmentVariable("PATH")}", $"HOME={api.PathOf("")}",
            $"KUBECONFIG={api.PathOf("config")}", "kubectl", "get", "endpointslices", "--selector=kubernetes.io/service-name=stock",
            "--watch", """--output=jsonpath={.endpoints[0].addresses[0]} {.endpoints[0].conditions.ready}{"\n"}""");
        await PrintsAsync("127.0.0.8 false");
        api.AddSlice("127.0.0.9");
        await PrintsAsync("127.0.0.9 false");

        Task PrintsAsync(string line) => Eventually.HoldsAsync(
            line, () => Task.FromResult(kubectl.Output.Contains(line, StringComparison.Ordinal)), () => kubectl.Output);
    }

    private static Task UntilAsync(Func<bool> condition) => Eventually.HoldsAsync("a watch", () => Task.FromResult(condition()), () => "");

    private static ServiceAccount AccountOf(FakeKubernetes api) =>
        new(api.PathOf(""), name => name == "KUBERNETES_SERVICE_HOST" ? "127.0.0.1" : $"{new Uri(api.Url).Port}");

    private static async Task<KubernetesDiscovery> InPodAsync(FakeKubernetes api)
    {
        await api.StartAsync();
        return new KubernetesDiscovery(new DiscoverySection { ServiceName = "stock" }, 7, AccountOf(api));
    }
}
