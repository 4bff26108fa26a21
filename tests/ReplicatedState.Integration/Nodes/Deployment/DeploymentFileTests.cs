using System.Text.Json.Nodes;
using k8s;
using k8s.Models;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using ReplicatedState.Integration.Packages;
using YamlDotNet.Core;

namespace ReplicatedState.Integration.Nodes.Deployment;

[Collection(nameof(PackedFeed))]
public sealed class DeploymentFileTests(PackedFeed feed, Images images)
{
    [Fact]
    public async Task The_manifest_lets_pods_start_together_and_keeps_a_majority()
    {
        var manifest = Manifest.Of(await images.SourceAsync(feed));
        V1StatefulSetSpec set = manifest.Set.Spec;

        Assert.Equal("Parallel", set.PodManagementPolicy);
        Assert.Equal(manifest.Nodes.Metadata.Name, set.ServiceName);
        Assert.True(manifest.Nodes.Spec is { ClusterIP: "None", PublishNotReadyAddresses: true });
        Assert.Null(manifest.Callers.Spec.PublishNotReadyAddresses);
        Assert.Equal("1", manifest.Budget.Spec.MaxUnavailable.Value);
        Assert.Equal(set.Replicas, manifest.Node.Env.Single(static variable => variable.Name == "CONSENSUS_PEERS").Value.Split(',').Length);
        Assert.Equal(set.Template.Metadata.Labels, set.Selector.MatchLabels);
        Assert.All(
            [manifest.Nodes.Spec.Selector, manifest.Callers.Spec.Selector, manifest.Budget.Spec.Selector.MatchLabels],
            selector => Assert.Equal(set.Template.Metadata.Labels, selector));
        Assert.All(
            manifest.Nodes.Spec.Ports.Concat(manifest.Callers.Spec.Ports),
            port => Assert.Equal(port.Port, manifest.PortOf(port.TargetPort.Value)));
        Assert.True(manifest.Pod is { EnableServiceLinks: false, SecurityContext.RunAsNonRoot: true });
        Assert.True(manifest.Node.SecurityContext.ReadOnlyRootFilesystem);
    }

    [Theory]
    [InlineData("publishNotReadyAddresses")]
    [InlineData("maxUnavailable")]
    [InlineData("preStop")]
    public async Task A_misspelled_field_would_be_refused(string field)
    {
        string yaml = await File.ReadAllTextAsync(Manifest.PathIn(await images.SourceAsync(feed)));

        Assert.ThrowsAny<YamlException>(() => Manifest.Parse(yaml.Replace($"{field}:", $"{field}x:", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Kubectl_reads_all_objects_and_knows_every_field_of_the_stateful_set()
    {
        string source = await images.SourceAsync(feed), path = Manifest.PathIn(source);
        // Some builds of kubectl ask for the server's version even with --local. This server answers 404.
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        await using WebApplication server = builder.Build();
        await server.StartAsync();
        string[] local = ["--local", "--kubeconfig=/dev/null", $"--server={server.Urls.Single()}", $"--cache-dir={source}/cache"];

        Assert.Equal(
            "service/shop-nodes\nservice/shop\npoddisruptionbudget.policy/shop\nstatefulset.apps/shop\n",
            await Programs.RunAsync("kubectl", ["label", "-f", path, "a=b", "-o", "name", .. local]));

        // This command decodes into kubectl's own types, and drops the fields that those lack.
        await File.WriteAllTextAsync($"{source}/set.yaml", (await File.ReadAllTextAsync(path)).Split("\n---")[^1]);
        string typed = await Programs.RunAsync("kubectl", ["set", "image", "-f", $"{source}/set.yaml", "node=a", "-o", "json", .. local]);
        var manifest = Manifest.Of(source);
        manifest.Node.Image = "a";
        Assert.Empty(Fields(JsonNode.Parse(KubernetesJson.Serialize(manifest.Set))).Except(Fields(JsonNode.Parse(typed))));
    }

    [Theory]
    [InlineData("3 My_Shop.Api", "app-3-my-shop-api")]
    [InlineData("Contoso.Bücher.Orders.Shipment.Service", "contoso-b-cher-orders-shipment")]
    public async Task The_name_of_a_service_becomes_one_that_kubernetes_and_systemd_accept(string name, string expected)
    {
        string source = await images.SourceAsync(feed, name);

        Assert.Equal(expected, Manifest.Of(source).Set.Metadata.Name);
        Assert.Contains($"User={expected}", await File.ReadAllLinesAsync($"{source}/deploy/{expected}.service"));
    }

    private static IEnumerable<string> Fields(JsonNode? node) => node switch
    {
        JsonObject { Count: > 0 } members => members.SelectMany(static member => Fields(member.Value)),
        JsonArray items => items.SelectMany(Fields),
        _ => [$"{node?.GetPath()}={node}"],
    };
}
