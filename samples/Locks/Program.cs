using System.Security.Cryptography;
using System.Text;
using LocksSample;
using Microsoft.AspNetCore.Mvc;

WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(args);
builder.AddReplicatedState().AddStateMachine<Locks>();
builder.Services.ConfigureHttpJsonOptions(json => json.SerializerOptions.TypeInfoResolverChain.Insert(0, LeaseJson.Default));

WebApplication app = builder.Build();
app.UseReplicatedStateProblems();
app.MapReplicatedState();

app.MapPost("/locks/{name}", ValueTask<Lease> (
    string name, string owner, int seconds, [FromHeader(Name = "Idempotency-Key")] Guid? key, ILocksClient locks) =>
    (key is null ? locks : locks.WithIdempotencyKey(KeyFor(name, key))).AcquireAsync(name, owner, TimeSpan.FromSeconds(seconds)));
app.MapPut("/locks/{name}", ValueTask<Lease> (string name, long token, int seconds, ILocksClient locks) =>
    locks.RenewAsync(name, token, TimeSpan.FromSeconds(seconds)));
app.MapDelete("/locks/{name}", async Task<IResult> (string name, long token, ILocksClient locks) =>
    await locks.ReleaseAsync(name, token) ? Results.Text("released") : Results.Text("not held", statusCode: 409));
app.MapGet("/locks/{name}", async Task<IResult> (string name, ILocksClient locks) =>
    await locks.FindAsync(name) is { } lease ? Results.Ok(lease) : Results.Text("free", statusCode: 404));

var report = new FencedReport();
app.MapPut("/report", (long token, string text) =>
    report.TryWrite(token, text) ? Results.Text("written") : Results.Text("stale token", statusCode: 409));
app.MapGet("/report", () => report.Text);
await app.RunAsync();

// With the caller's key alone, a request for a second lock would get the lease of the first.
static string KeyFor(string name, Guid? key) => Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes($"{key} {name}")));
