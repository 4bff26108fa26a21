using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Configuration;

namespace ReplicatedState.AspNetCore.Tests.Discovery;

/// <summary>A Consul agent. It conforms to these parts of the HTTP API v1:</summary>
/// <remarks>
/// <list type="bullet">
/// <item>Agent, services: register (replaces by ID; a check is critical unless its Status says otherwise), deregister.</item>
/// <item>Agent, checks: pass, with the ID <c>service:{id}</c>; 404 for an unknown one. A check is critical after its TTL.</item>
/// <item>Health: the instances of a service, with their own checks and those of the agent.</item>
/// <item>Blocking queries: <c>index</c>, <c>wait</c>, and <c>X-Consul-Index</c>, which may go backwards.</item>
/// <item>ACLs: a service keeps the token of its registration, and only a valid one changes the catalog.</item>
/// <item>403 for an unknown <c>X-Consul-Token</c>; 400 for <c>ns</c>, as without Consul Enterprise.</item>
/// </list>
/// It has no other agents, and never removes a critical service.
/// </remarks>
internal sealed class FakeConsul : IAsyncDisposable
{
    public const string Token = "consul-token";
    private readonly ConcurrentDictionary<string, (JsonNode Service, DateTime PassesUntil)> _services = new();
    private readonly ConcurrentDictionary<string, string> _registeredWith = new();
    private readonly WebApplication _app;
    private readonly Lock _gate = new();
    private (long Index, string Passing) _state = (100, "");

    public FakeConsul()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(static server => server.Listen(IPAddress.Loopback, 0));
        _app = builder.Build();
        _app.Use((context, next) =>
            context.Request.Headers["X-Consul-Token"] != ValidToken ? Results.Text("ACL not found", statusCode: 403).ExecuteAsync(context)
            : context.Request.Query.ContainsKey("ns")
                ? Results.Text("Namespaces are a Consul Enterprise feature", statusCode: 400).ExecuteAsync(context)
                : next(context));
        _app.MapPut("/v1/agent/service/register", (JsonNode service) =>
        {
            _registeredWith[(string)service["ID"]!] = ValidToken;
            return Put(service, (string?)service["Check"]!["Status"] == "passing");
        });
        _app.MapPut("/v1/agent/service/deregister/{id}", (string id) =>
            _registeredWith.GetValueOrDefault(id, ValidToken) != ValidToken || _services.TryRemove(id, out _)
                ? Results.Ok()
                : Results.NotFound());
        _app.MapPut("/v1/agent/check/pass/service:{id}", (string id) =>
        {
            // A check mustn't bring back a service that is deregistered meanwhile.
            while (_services.TryGetValue(id, out (JsonNode Service, DateTime) known))
            {
                if (_services.TryUpdate(id, (known.Service, DateTime.UtcNow + TtlOf(known.Service)), known))
                    return Results.Ok();
            }

            return Results.NotFound();
        });
        _app.MapGet("/v1/health/service/{name}", ListAsync);
    }

    public string Url => _app.Urls.Single();

    public string ValidToken { get; set; } = Token;

    public bool IsAgentAlive { get; set; } = true;

    public int Services => _services.Count;

    public Task StartAsync() => _app.StartAsync();

    /// <summary>Loses all services, and begins the index anew.</summary>
    public void Reset()
    {
        _services.Clear();
        lock (_gate)
            _state = (1, "");
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private static TimeSpan TtlOf(JsonNode service) => Duration.Parse((string)service["Check"]!["TTL"]!);

    private IResult Put(JsonNode service, bool passes)
    {
        _services[(string)service["ID"]!] = (service, passes ? DateTime.UtcNow + TtlOf(service) : default);
        return Results.Ok();
    }

    private IEnumerable<JsonNode> Instances(bool passing) =>
        _services.Values.Where(known => !passing || known.PassesUntil > DateTime.UtcNow).Select(static known => known.Service);

    private long Index()
    {
        lock (_gate)
        {
            string passing = string.Concat(Instances(passing: true));
            _state = (_state.Index + (passing == _state.Passing ? 0 : 1), passing);
            return _state.Index;
        }
    }

    private async Task<IResult> ListAsync(HttpContext context, string name, long? index, string? wait)
    {
        DateTime until = DateTime.UtcNow + Duration.Parse(wait ?? "5m");
        while (Index() == index && DateTime.UtcNow < until)
            await Task.Delay(50, context.RequestAborted);
        context.Response.Headers["X-Consul-Index"] = $"{Index()}";
        IEnumerable<JsonNode> found = Instances(passing: false).Where(service => (string?)service["Name"] == name);
        return Results.Json(found.Select(one => JsonNode.Parse($$"""
            {
              "Node": { "Node": "agent", "Address": "127.0.0.1" },
              "Checks": [
                { "CheckID": "serfHealth", "ServiceID": "", "Status": "{{(IsAgentAlive ? "passing" : "critical")}}" },
                { "CheckID": "service:{{one["ID"]}}", "ServiceID": "{{one["ID"]}}",
                  "Status": "{{(Instances(passing: true).Contains(one) ? "passing" : "critical")}}" }
              ],
              "Service": { "ID": "{{one["ID"]}}", "Service": "{{name}}", "Address": "{{one["Address"]}}", "Port": {{one["Port"]}} }
            }
            """)));
    }
}
