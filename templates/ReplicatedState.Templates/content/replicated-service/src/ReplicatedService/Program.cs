using System.Security.Cryptography;
using System.Text;
#if (nativeAot)
using System.Text.Json.Serialization;
#endif
using Microsoft.AspNetCore.Mvc;
using ReplicatedService;

// Otherwise the watcher of appsettings.json would handle every write to a data directory below this one.
Environment.SetEnvironmentVariable("DOTNET_USE_POLLING_FILE_WATCHER", "1");
#if (nativeAot)
WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(args);
builder.Services.ConfigureHttpJsonOptions(json => json.SerializerOptions.TypeInfoResolverChain.Insert(0, RouteJson.Default));
#else
WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
#endif
#if (namespaceHidesMachine)
builder.AddReplicatedState().AddStateMachine<ReplicatedService.Counters>();
#else
builder.AddReplicatedState().AddStateMachine<Counters>();
#endif

WebApplication app = builder.Build();
app.UseReplicatedStateProblems(); // answers 409 with the reason if a command is rejected, 503 if there is no leader, and so on
app.MapReplicatedState();
// A caller that got no answer repeats its request with the same key, and the amount is added once.
app.MapPost("/counters/{name}", (
    string name, long amount, [FromHeader(Name = "Idempotency-Key")] string? key, ICountersClient counters, CancellationToken stop) =>
    (string.IsNullOrEmpty(key) ? counters : counters.WithIdempotencyKey(KeyFor(name, key)))
        .AddAsync(name, amount, cancellationToken: stop));
app.MapGet("/counters/{name}", (string name, ICountersClient counters, CancellationToken stop) =>
    counters.ValueAsync(name, cancellationToken: stop));
app.Run();

// A key stands for one command, and has at most 64 bytes. A caller may send the same one for two counters.
static string KeyFor(string name, string key) => Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes($"{key}\n{name}")));
#if (nativeAot)

// All types that routes read from the body or return, because a native executable can't convert JSON by reflection.
[JsonSerializable(typeof(long))]
internal sealed partial class RouteJson : JsonSerializerContext;
#endif
