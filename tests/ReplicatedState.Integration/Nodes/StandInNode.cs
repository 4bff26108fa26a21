using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace ReplicatedState.Integration.Nodes;

/// <summary>An HTTP server that answers with a fixed status, is ready, and has nothing to activate. It accepts every change.</summary>
internal sealed class StandInNode(WebApplication server) : IAsyncDisposable
{
    private const string Upgrade = """{ "machines": {}, "behavior_level": { "in_effect": 5, "available": 5, "members": { "n1": 5 } } }""";

    public string Url => server.Urls.Single();

    /// <summary>The paths of all other requests.</summary>
    public ConcurrentQueue<string> Asked { get; } = new();

    public static async Task<StandInNode> StartAsync(string status)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        WebApplication server = builder.Build();
        var node = new StandInNode(server);
        server.Urls.Add($"http://127.0.0.1:{Ports.Take()}");
        server.MapGet("/consensus/status", () => Json(status));
        server.MapGet("/consensus/health/ready", static () => Json("""{ "healthy": true }"""));
        server.MapGet("/consensus/upgrade", static () => Json(Upgrade));
        server.Map("/consensus/{**path}", (string path) =>
        {
            node.Asked.Enqueue(path);
            return Json("{}");
        });
        await server.StartAsync();
        return node;

        static IResult Json(string text) => Results.Text(text, "application/json");
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();
}
