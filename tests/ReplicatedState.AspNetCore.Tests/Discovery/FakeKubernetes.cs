using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Tests.Security;

namespace ReplicatedState.AspNetCore.Tests.Discovery;

/// <summary>An API server with the service "stock" in the namespace "shop". It conforms to these parts of the Kubernetes API:</summary>
/// <remarks>
/// <list type="bullet">
/// <item>EndpointSlice of discovery.k8s.io/v1: list by namespace and by the label <c>kubernetes.io/service-name</c>.</item>
/// <item>Watch from a <c>resourceVersion</c>: one event a line, bookmarks only if allowed, and an end at any time.</item>
/// <item>410 for an expired version, as an ERROR event or as the HTTP status.</item>
/// <item>TLS, bearer tokens, 401 with a Status; the files of a service account.</item>
/// <item>The unaggregated API discovery that kubectl reads.</item>
/// </list>
/// It has no RBAC, no pages and no tables, and only adds slices.
/// </remarks>
internal sealed class FakeKubernetes : IAsyncDisposable
{
    private const string Group = "discovery.k8s.io/v1";
    private readonly TestAuthority _authority = new();
    private readonly ConcurrentQueue<(int Version, object Slice)> _slices = new();
    private readonly WebApplication _app;
    private volatile int _version = 10;
    private volatile int _oldest;
    private volatile int _bookmark;

    public FakeKubernetes()
    {
        File.Copy(_authority.CaFile, PathOf("ca.crt"));
        File.WriteAllText(PathOf("namespace"), "shop");
        RotateToken();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var certificate = X509Certificate2.CreateFromPemFile(_authority.Issue("server.pem", ["kubernetes"]));
        builder.WebHost.ConfigureKestrel(server => server.Listen(IPAddress.Loopback, 0, port => port.UseHttps(certificate)));
        _app = builder.Build();
        _app.Use((context, next) => context.Request.Headers.Authorization == $"Bearer {Token}"
            ? next(context)
            : Results.Json(Status(401, "Unauthorized"), statusCode: 401).ExecuteAsync(context));
        var version = new { groupVersion = Group, version = "v1" };
        var group = new { name = "discovery.k8s.io", versions = new[] { version }, preferredVersion = version };
        string[] verbs = ["list", "watch"];
        var resource = new { name = "endpointslices", singularName = "endpointslice", namespaced = true, kind = "EndpointSlice", verbs };
        _app.MapGet("/api", () => new { kind = "APIVersions", versions = Array.Empty<string>() });
        _app.MapGet("/apis", () => new { kind = "APIGroupList", apiVersion = "v1", groups = new[] { group } });
        _app.MapGet($"/apis/{Group}", () => new { kind = "APIResourceList", groupVersion = Group, resources = new[] { resource } });
        _app.MapGet($"/apis/{Group}/namespaces/shop/endpointslices", AnswerAsync);
    }

    public string Url => _app.Urls.Single();

    public string Token { get; private set; } = "";

    public bool ExpiresByStatus { get; init; }

    /// <summary>The version from which each watch began.</summary>
    public ConcurrentQueue<int> Watches { get; } = new();

    /// <summary>A file of the service account.</summary>
    public string PathOf(string file) => Path.Combine(Path.GetDirectoryName(_authority.CaFile)!, file);

    public Task StartAsync() => _app.StartAsync();

    public void RotateToken() => File.WriteAllText(PathOf("token"), (Token = $"{Guid.NewGuid()}") + "\n");

    /// <summary>Adds a slice of pods that aren't ready.</summary>
    public void AddSlice(params string[] hosts)
    {
        int version = _version + 1;
        var labels = new Dictionary<string, string> { ["kubernetes.io/service-name"] = "stock" };
        var pods = hosts.Select(static host => new
        {
            addresses = new[] { host },
            conditions = new { ready = false, serving = false },
            targetRef = new { kind = "Pod", name = $"stock-{host.Split('.', ':')[^1]}" },
        });
        string addressType = hosts.Any(static host => host.Contains(':', StringComparison.Ordinal)) ? "IPv6" : "IPv4";
        var metadata = new { name = $"stock-{version}", @namespace = "shop", resourceVersion = $"{version}", labels };
        var slice =
            new { kind = "EndpointSlice", apiVersion = Group, metadata, addressType, endpoints = hosts is [] ? null : pods };
        _slices.Enqueue((version, slice));
        _version = version;
    }

    /// <summary>Ends the watches with a bookmark, and returns its version.</summary>
    public int EndWatches() => _bookmark = ++_version;

    /// <summary>Forgets all earlier versions.</summary>
    public void Compact() => _oldest = ++_version;

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _authority.Dispose();
    }

    private static object Status(int code, string reason) =>
        new { kind = "Status", apiVersion = "v1", status = "Failure", message = reason, reason, code };

    private static Task SendAsync(HttpContext context, string type, object subject) =>
        context.Response.WriteAsync(JsonSerializer.Serialize(new { type, @object = subject }) + "\n");

    private Task AnswerAsync(HttpContext context, string labelSelector, bool? watch, bool? allowWatchBookmarks, int? resourceVersion)
    {
        context.Response.ContentType = "application/json";
        if (watch == true && resourceVersion < _oldest)
            return ExpiresByStatus
                ? Results.Json(Status(410, "Expired"), statusCode: 410).ExecuteAsync(context)
                : SendAsync(context, "ERROR", Status(410, "Expired"));
        if (watch == true)
            return WatchAsync(context, resourceVersion ?? 0, allowWatchBookmarks == true);
        var metadata = new { resourceVersion = $"{_version}" };
        object[] items = labelSelector == "kubernetes.io/service-name=stock" ? [.. _slices.Select(static added => added.Slice)] : [];
        return context.Response.WriteAsJsonAsync(new { kind = "EndpointSliceList", apiVersion = Group, metadata, items });
    }

    private async Task WatchAsync(HttpContext context, int sent, bool allowsBookmarks)
    {
        Watches.Enqueue(sent);
        await context.Response.Body.FlushAsync();
        do
        {
            await Task.Delay(50, context.RequestAborted);
            foreach ((int version, object slice) in _slices.Where(added => added.Version > sent))
            {
                await SendAsync(context, "ADDED", slice);
                sent = version;
            }
        }
        while (_bookmark <= sent);

        var metadata = new { resourceVersion = $"{_bookmark}" };
        if (allowsBookmarks)
            await SendAsync(context, "BOOKMARK", new { kind = "EndpointSlice", apiVersion = Group, metadata });
    }
}
