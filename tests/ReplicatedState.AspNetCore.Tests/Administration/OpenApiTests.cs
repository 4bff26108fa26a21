using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using ReplicatedState.AspNetCore.Tests.Calls;
using ReplicatedState.AspNetCore.Tests.Security;

namespace ReplicatedState.AspNetCore.Tests.Administration;

/// <summary>The application's OpenAPI document.</summary>
public sealed class OpenApiTests
{
    [Fact]
    public async Task The_document_has_all_mapped_routes_and_the_machines_own_commands_queries_and_types()
    {
        await using ShopNode node = await StartAsync(static app => app.MapReplicatedStateCalls());
        JsonElement document = await DocumentAsync(node);
        JsonElement paths = document.GetProperty("paths");

        foreach (string path in (string[])["health", "health/detailed", "status", "cluster/nodes/{id}", "cluster/quorum", "leader"])
            Assert.True(paths.GetProperty($"/consensus/{path}").TryGetProperty("get", out _), path);
        JsonElement addition = BodyOf(paths.GetProperty("/consensus/cluster/nodes").GetProperty("post"));
        Assert.Equal("integer", addition.GetProperty("properties").GetProperty("port").GetProperty("type").GetString());
        Assert.True(paths.GetProperty("/consensus/cluster/nodes/{id}").TryGetProperty("delete", out _));

        string status = paths.GetProperty("/consensus/status").GetRawText();
        Assert.Contains("\"match_index\"", status, StringComparison.Ordinal);
        Assert.Contains("\"ambiguous\"", status, StringComparison.Ordinal);
        Assert.DoesNotContain("$ref", status, StringComparison.Ordinal);

        JsonElement sell = BodyOf(paths.GetProperty("/consensus/apply").GetProperty("post")).GetProperty("anyOf").EnumerateArray()
            .Single(static call => call.GetProperty("title").GetString() == "Sell");
        JsonElement arguments = sell.GetProperty("properties").GetProperty("payload");
        Assert.Equal("string", arguments.GetProperty("properties").GetProperty("article").GetProperty("type").GetString());
        Assert.Equal("integer", arguments.GetProperty("properties").GetProperty("count").GetProperty("type").GetString());
        Assert.Equal(["article", "count"], arguments.GetProperty("required").EnumerateArray().Select(static name => name.GetString()));

        // The result of the command is a type of its own, to which the route refers.
        JsonProperty sale = document.GetProperty("components").GetProperty("schemas").EnumerateObject()
            .Single(static schema => schema.Name.EndsWith("Sale", StringComparison.Ordinal));
        Assert.True(sale.Value.GetProperty("properties").TryGetProperty("left", out _));
        Assert.Contains(
            $"\"#/components/schemas/{sale.Name}\"", paths.GetProperty("/consensus/apply").GetRawText(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_payload_is_required_exactly_for_the_calls_that_are_refused_without_one()
    {
        await using ShopNode node = await StartAsync(static app => app.MapReplicatedStateCalls());
        JsonNode read = JsonNode.Parse((await DocumentAsync(node)).GetRawText())!["paths"]!["/consensus/read"]!["post"]!;
        HashSet<bool> seen = [];

        foreach (JsonNode? call in read["requestBody"]!["content"]!["application/json"]!["schema"]!["anyOf"]!.AsArray())
        {
            if (call!["title"] is not { } name)
                continue;
            ShopNode.Answer answer = await node.PostAsync("/consensus/read", $$"""{"type":"{{name}}"}""");
            bool isRequired = call["required"]!.AsArray().Any(static member => (string?)member == "payload");
            Assert.Equal(($"{name}", answer.Status == HttpStatusCode.BadRequest), ($"{name}", isRequired));
            seen.Add(isRequired);
        }

        Assert.Equal(2, seen.Count);
    }

    [Theory]
    [InlineData("health", "get", "503", "healthy")]
    [InlineData("health/ready", "get", "503", "healthy")]
    [InlineData("health/live", "get", "503", "healthy")]
    [InlineData("health/detailed", "get", "503", "healthy")]
    [InlineData("cluster/nodes", "post", "202", "change_id")]
    [InlineData("nodes/add", "post", "202", "change_id")]
    public async Task Further_answers_with_a_report_are_described(string path, string method, string status, string field)
    {
        await using ShopNode node = await StartAsync(static _ => { });
        JsonNode operation = JsonNode.Parse((await DocumentAsync(node)).GetRawText())!["paths"]![$"/consensus/{path}"]![method]!;

        Assert.NotNull(operation["responses"]![status]?["content"]!["application/json"]!["schema"]!["properties"]![field]);
    }

    [Fact]
    public async Task A_type_of_the_application_keeps_its_schema_if_a_machine_has_one_of_the_same_name()
    {
        await using ShopNode node = await StartAsync(static app =>
        {
            app.MapReplicatedStateCalls();
            app.MapGet("/sale", static () => new Sale("winter"));
        });
        JsonNode document = JsonNode.Parse((await DocumentAsync(node)).GetRawText())!;

        Assert.NotNull(document["components"]!["schemas"]!["Sale"]!["properties"]!["season"]);
        Assert.Equal("int64", (string?)document["components"]!["schemas"]!["Sale_2"]!["properties"]!["left"]!["format"]);
        Assert.Contains("schemas/Sale_2", document["paths"]!["/consensus/apply"]!.ToJsonString(), StringComparison.Ordinal);
        Assert.Contains("\"format\":\"uint64\"", document["paths"]!["/consensus/status"]!.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_operation_of_the_application_stays_beside_one_of_the_node_at_the_same_path()
    {
        await using ShopNode node = await StartAsync(static app => app.MapPut("/consensus/status", static () => "closed"));

        JsonElement path = (await DocumentAsync(node)).GetProperty("paths").GetProperty("/consensus/status");

        Assert.Equal(["get", "put"], path.EnumerateObject().Select(static method => method.Name).Order());
    }

    [Fact]
    public async Task Each_case_of_a_union_requires_its_label()
    {
        await using ShopNode node = await ShopNode.StartAsync(
            static machines => machines.AddStateMachine<Till>(),
            static app =>
            {
                app.MapReplicatedStateCalls();
                app.MapOpenApi();
            },
            static builder => builder.Services.AddOpenApi(static options => options.AddReplicatedState()));
        JsonNode document = JsonNode.Parse((await DocumentAsync(node)).GetRawText())!;

        JsonNode cash = document["components"]!["schemas"]!["IPayment"]!["anyOf"]![0]!;
        Assert.Equal("#/components/schemas/Cash", (string?)cash["allOf"]![0]!["$ref"]);
        Assert.Equal(("$type", "Cash"), ((string?)cash["required"]![0], (string?)cash["properties"]!["$type"]!["enum"]![0]));
    }

    [Fact]
    public async Task Routes_that_are_not_mapped_are_not_described()
    {
        await using ShopNode node = await StartAsync(static _ => { });
        JsonElement paths = (await DocumentAsync(node)).GetProperty("paths");

        Assert.True(paths.TryGetProperty("/consensus/leader", out _));
        Assert.False(paths.TryGetProperty("/consensus/apply", out _));
    }

    [Fact]
    public async Task The_document_has_the_configured_prefix_and_asks_for_a_key_except_for_probes()
    {
        await using SecureCluster cluster = await SecureCluster.StartAsync(
            1,
            static (_, o) => (o.AdminApi.EnableAuth, o.AdminApi.ApiKey, o.AdminApi.PathPrefix) = (true, "the administrator's", "/raft"),
            site: new(static services => services.AddOpenApi(static api => api.AddReplicatedState()), static app => app.MapOpenApi()));
        cluster.ServiceOf<AspNetCore.Configuration.LiveOptions>(0).Replace(new ConsensusOptions()); // both keys need a restart
        using var http = new HttpClient();
        JsonNode document = JsonNode.Parse(await http.GetStringAsync(cluster.Http(0, "/openapi/v1.json", "http")))!;

        Assert.Equal("bearer", (string?)document["components"]!["securitySchemes"]!["consensus"]!["scheme"]);
        Assert.NotNull(document["paths"]!["/raft/apply"]!["post"]!["security"]![0]!["consensus"]);
        Assert.Null(document["paths"]!["/raft/health"]!["get"]!["security"]);
    }

    private static Task<ShopNode> StartAsync(Action<WebApplication> map) => ShopNode.StartAsync(
        static machines => machines.AddStateMachine<Shop>(),
        app =>
        {
            map(app);
            app.MapOpenApi();
        },
        static builder => builder.Services.AddOpenApi(static options => options.AddReplicatedState()));

    private static JsonElement BodyOf(JsonElement operation) =>
        operation.GetProperty("requestBody").GetProperty("content").GetProperty("application/json").GetProperty("schema");

    private static async Task<JsonElement> DocumentAsync(ShopNode node)
    {
        using HttpResponseMessage answer = await node.GetAsync("/openapi/v1.json");
        string text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, text);
        return JsonElement.Parse(text);
    }

    private sealed record Sale(string Season);
}

[MessagePack.Union(0, typeof(Cash))]
public interface IPayment
{
    decimal Amount { get; }
}

public sealed record Cash(decimal Amount) : IPayment;

[ReplicatedStateMachine("till")]
public sealed partial class Till
{
    [State] private decimal _sum;

    [Command]
    public void Pay(IPayment payment) => _sum += payment.Amount;
}
