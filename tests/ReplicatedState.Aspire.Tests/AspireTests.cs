using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Dotnet;
using Aspire.Hosting.Testing;

namespace ReplicatedState.Aspire.Tests;

public sealed class AspireTests : IDisposable
{
    private static readonly string[] Nodes = ["orders-1", "orders-2", "orders-3"];
    private readonly string _data = Directory.CreateTempSubdirectory("aspire-").FullName;
    private readonly CancellationTokenSource _patience = new(TimeSpan.FromMinutes(7));

    [Fact]
    [Trait("Category", "Long")]
    public async Task The_sample_runs_three_nodes_and_two_of_them_bring_the_data_back_at_other_ports()
    {
        await using (DistributedApplication app = await StartAsync("11000-12999"))
        {
            foreach (string node in Nodes)
            {
                ResourceEvent healthy = await app.ResourceNotifications.WaitForResourceHealthyAsync(node, _patience.Token);
                using HttpClient browser = app.CreateHttpClient(node, "http");
                string link = healthy.Snapshot.Urls.Single(static url => url.DisplayProperties.DisplayName == "Dashboard").Url;
                Assert.Contains("<title>ReplicatedState", await browser.GetStringAsync(link), StringComparison.Ordinal);
                Assert.NotEmpty(Directory.GetFiles(Path.Combine(_data, node)));
            }

            using HttpClient http = app.CreateHttpClient("orders-1", "http");
            JsonArray members = (await http.GetFromJsonAsync<JsonNode>("/consensus/status"))!["cluster"]!["nodes"]!.AsArray();
            Assert.Equal(Nodes, members.Select(static member => $"{member!["id"]}"));
            Assert.Equal(
                string.Join(',', members.Select(static member => member!["address"])), await app.GetConnectionStringAsync("orders"));
            await CallAsync(app, "apply", new { type = "Set", payload = new { key = "17", value = "paid" } });
            await app.StopAsync();
        }

        await using DistributedApplication again = await StartAsync(
            "13000-14999", static builder => builder.CreateResourceBuilder<DotnetProjectResource>("orders-1").WithExplicitStart());
        Assert.Equal("paid", await CallAsync(again, "read", new { key = "17" }));
        await again.StopAsync();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_cluster_of_a_referenced_project_runs_with_its_data_directory_and_its_nodes_settings()
    {
        await using DistributedApplication app = await StartAsync("11000-12999", builder => builder
            .AddReplicatedState<Projects.Shop_OrderBook>("stock", nodes: 1)
            .WithDataDirectory(_data)
            .WithNodes(static node => node.WithEnvironment("CONSENSUS_CLUSTER_ID", "renamed")));

        await app.ResourceNotifications.WaitForResourceHealthyAsync("stock", _patience.Token);
        using HttpClient http = app.CreateHttpClient("stock-1", "http");
        Assert.Contains("\"renamed\"", await http.GetStringAsync("/consensus/status"), StringComparison.Ordinal);
        Assert.NotEmpty(Directory.GetFiles(Path.Combine(_data, "stock-1")));
        await app.StopAsync();
    }

    [Fact]
    public async Task The_data_of_a_larger_cluster_is_refused_with_the_way_out()
    {
        Directory.CreateDirectory(Path.Combine(_data, "orders-4"));

        Exception refusal = await Assert.ThrowsAsync<AggregateException>(() => StartAsync("11000-12999"));

        Assert.Contains($"Delete {_data}", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_project_is_found_by_the_clusters_name_or_given_as_a_type()
    {
        IDistributedApplicationBuilder builder = Builder();

        ReplicatedStateResource named = builder.AddReplicatedState("order-book", nodes: 1).Resource;
        Assert.IsType<Projects.Shop_OrderBook>(Assert.Single(named.Nodes).GetProjectMetadata());
        Assert.Equal(5, builder.AddReplicatedState<Projects.Shop_OrderBook>("stock", nodes: 5).Resource.Nodes.Count);
        string unclear = Assert.Throws<DistributedApplicationException>(() => builder.AddReplicatedState("billing")).Message;
        Assert.Contains("[Shop_OrderBook, Shop_Web]. Give its path", unclear, StringComparison.Ordinal);
    }

    [Fact]
    public void Publishing_is_refused_with_the_way_out() => Assert.Contains(
        "AddConnectionString",
        Assert.Throws<DistributedApplicationException>(() => Builder("--publisher", "manifest").AddReplicatedState("order-book")).Message,
        StringComparison.Ordinal);

    public void Dispose()
    {
        _patience.Dispose();
        Directory.Delete(_data, recursive: true);
    }

    private static IDistributedApplicationBuilder Builder(params string[] arguments) => DistributedApplication.CreateBuilder(
        new DistributedApplicationOptions { AssemblyName = typeof(AspireTests).Assembly.FullName, Args = arguments });

    private static async Task<string?> CallAsync(DistributedApplication app, string route, object call)
    {
        using HttpClient http = app.CreateHttpClient("orders-2", "http");
        using HttpResponseMessage answer = await http.PostAsJsonAsync($"/consensus/{route}", call);
        string text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, text);
        return (string?)JsonNode.Parse(text)!["result"];
    }

    private async Task<DistributedApplication> StartAsync(string ports, Action<IDistributedApplicationBuilder>? configure = null)
    {
        // The orchestrator looks for a container engine although no container runs. It must not find this computer's, nor a Kubernetes.
        Environment.SetEnvironmentVariable("DOCKER_HOST", $"unix://{_data}/none");
        Environment.SetEnvironmentVariable("DOCKER_CONTEXT", null);
        Environment.SetEnvironmentVariable("KUBERNETES_SERVICE_HOST", null);
        IDistributedApplicationTestingBuilder builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.AppHost>(
            ["ASPIRE_CONTAINER_RUNTIME=docker", "ASPIRE_VERSION_CHECK_DISABLED=true", $"ASPIRE_PROXYLESS_ENDPOINT_PORT_RANGE={ports}"]);
        builder.CreateResourceBuilder<ReplicatedStateResource<DotnetProjectResource>>("orders").WithDataDirectory(_data);
        configure?.Invoke(builder);
        DistributedApplication app = await builder.BuildAsync();
        try
        {
            await app.StartAsync(_patience.Token);
            await app.ResourceNotifications.WaitForResourceHealthyAsync("orders", _patience.Token);
            int[] range = [.. ports.Split('-').Select(int.Parse)];
            Assert.InRange(app.GetEndpoint("orders-2", "peer").Port, range[0], range[1]);
            return app;
        }
        catch
        {
            await app.DisposeAsync();
            throw;
        }
    }
}
