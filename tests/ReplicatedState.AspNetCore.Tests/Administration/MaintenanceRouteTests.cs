using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.Extensions.DependencyInjection;
using ReplicatedState.AspNetCore.Tests.Calls;

namespace ReplicatedState.AspNetCore.Tests.Administration;

/// <summary>The routes for drains, upgrades, backups and the log. The tests of rsctl use them on a cluster.</summary>
public sealed class MaintenanceRouteTests
{
    [Fact]
    public async Task They_are_in_the_OpenAPI_document_and_refuse_other_computers_without_authentication()
    {
        await using ShopNode node = await ShopNode.StartAsync(
            static machines => machines.AddStateMachine<Shop>(),
            static app => app.MapOpenApi(),
            static builder => builder.Services.AddOpenApi(static options => options.AddReplicatedState()));
        using var http = new HttpClient { DefaultRequestHeaders = { { "X-Forwarded-For", "10.1.2.3" } } };
        JsonNode paths = JsonNode.Parse(await http.GetStringAsync(node.AddressOf("/openapi/v1.json")))!["paths"]!;

        Assert.NotNull(paths["/consensus/backup"]!["post"]!["responses"]!["200"]!["content"]!["application/octet-stream"]);
        foreach (string route in (string[])
            ["backup", "log", "compare", "upgrade/version", "upgrade/level", "cluster/nodes/{id}/drain", "cluster/nodes/{id}/undrain"])
        {
            string method = paths[$"/consensus/{route}"]!.AsObject().Single().Key;
            using var request = new HttpRequestMessage(HttpMethod.Parse(method), node.AddressOf($"/consensus/{route}"));
            using HttpResponseMessage answer = await http.SendAsync(request);
            Assert.Equal((route, HttpStatusCode.Forbidden), (route, answer.StatusCode));
        }
    }

    [Fact]
    public async Task Each_answer_names_its_result_or_its_cause()
    {
        await using ShopNode node = await ShopNode.StartAsync();
        await node.ApplyAsync("""{"type": "Receive", "payload": {"article": "ink", "count": 5}}""");

        await AnswersAsync("upgrade/level", "{}", HttpStatusCode.OK, "is in effect");
        await AnswersAsync("upgrade/version", "{}", HttpStatusCode.BadRequest, "no 'version'");
        await AnswersAsync("upgrade/version", """{"version": 1}""", HttpStatusCode.BadRequest, "2 or more");
        await AnswersAsync("upgrade/version", """{"version": 9}""", HttpStatusCode.Conflict, "can't be activated");
        await AnswersAsync("compare?group=none", "{}", HttpStatusCode.NotFound, "no group 'none'");
        await AnswersAsync("cluster/nodes/other/drain", "{}", HttpStatusCode.Conflict, "send the request to 'other' itself");
        await AnswersAsync("cluster/nodes/node-1/drain", "{}", HttpStatusCode.Conflict, "no other voter");
        await AnswersAsync("backup?allow_stale", "{}", HttpStatusCode.OK, "RSBACK");

        async Task AnswersAsync(string route, string body, HttpStatusCode status, string text)
        {
            ShopNode.Answer answer = await node.PostAsync($"/consensus/{route}", body);
            Assert.True(answer.Status == status && answer.Text.Contains(text, StringComparison.Ordinal), $"{route}: {answer}");
        }
    }
}
