using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using ReplicatedState.AspNetCore.Administration;
using ReplicatedState.AspNetCore.Calls;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Health;
using ReplicatedState.AspNetCore.Observability;
using ReplicatedState.AspNetCore.Security;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Runtime.Node;

// In the namespace where developers look for MapX methods.
namespace Microsoft.AspNetCore.Builder;

/// <summary>Maps the routes that show a node and its cluster, and those that change the cluster.</summary>
public static class ReplicatedStateEndpointRouteBuilderExtensions
{
    /// <summary>
    /// Maps <c>GET {prefix}/status</c>, <c>/health</c>, <c>/metrics</c>, <c>/cluster/…</c> and
    /// <c>/leader</c>, and the routes that add and remove nodes, transfer leadership and take snapshots. Peers and gRPC clients use a
    /// separate port, which needs no mapping.
    /// </summary>
    /// <remarks>
    /// As long as no authentication is set up, routes that change the cluster answer only callers on the node's own computer.
    /// </remarks>
    /// <param name="endpoints">The application.</param>
    /// <param name="prefix">The path before the routes. <c>admin_api.path_prefix</c> replaces the default.</param>
    /// <returns>The routes, for conventions such as <c>RequireAuthorization</c>.</returns>
    public static RouteGroupBuilder MapReplicatedState(this IEndpointRouteBuilder endpoints, string prefix = "/consensus")
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        LiveOptions options = endpoints.ServiceProvider.GetService<LiveOptions>()
            ?? throw new InvalidOperationException("The application has no node: call AddReplicatedState first.");
        RouteGroupBuilder group = endpoints.MapGroup(options.PrefixFor(prefix));
        // The exporter is created here, so that it listens before the node starts.
        PrometheusExporter exporter = endpoints.ServiceProvider.GetRequiredService<PrometheusExporter>();
        group.MapGet("/metrics", context => exporter.AnswerAsync(context, context.RequestServices.GetRequiredService<ReplicatedNode>()))
            .RequireRole(AccessRole.Viewer);
        group.MapGet("/status", StatusAsync).RequireRole(AccessRole.Viewer);
        group.MapMethods("/health", [HttpMethods.Get, HttpMethods.Head], HealthAsync);
        group.MapMethods("/health/ready", [HttpMethods.Get, HttpMethods.Head], ReadinessAsync);
        group.MapMethods("/health/live", [HttpMethods.Get, HttpMethods.Head], LivenessAsync);
        ClusterRoutes.Map(group, options.Current.AdminApi.Enabled);
        ConsensusHeaders.AddTo(group);
        return group;
    }

    private static async Task StatusAsync(HttpContext context)
    {
        bool withStateHash = context.Request.Query["state_hash"] == "true";
        StatusReport report = await context.RequestServices.GetRequiredService<StatusReporter>()
            .ReportAsync(withStateHash, context.RequestAborted).ConfigureAwait(false);
        await JsonAnswer.WriteAsync(context, report, StatusJson.Readable.StatusReport).ConfigureAwait(false);
    }

    private static Task LivenessAsync(HttpContext context) =>
        WriteAsync(context, context.RequestServices.GetRequiredService<HealthMonitor>().LivenessFailure(), warning: null);

    private static Task HealthAsync(HttpContext context)
    {
        if (context.Request.Query.ContainsKey("live"))
            return LivenessAsync(context);
        if (context.Request.Query.ContainsKey("ready"))
            return ReadinessAsync(context);
        HealthMonitor health = context.RequestServices.GetRequiredService<HealthMonitor>();
        return WriteAsync(context, health.Failure(), health.Warning());
    }

    private static Task ReadinessAsync(HttpContext context)
    {
        HealthMonitor health = context.RequestServices.GetRequiredService<HealthMonitor>();
        return WriteAsync(context, health.ReadinessFailure(), health.Warning());
    }

    private static Task WriteAsync(HttpContext context, string? error, string? warning)
    {
        context.Response.StatusCode = error is null ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        var report = new HealthReport(error is null, error is null ? "healthy" : "unhealthy", error, warning);
        return JsonAnswer.WriteAsync(context, report, StatusJson.Readable.HealthReport);
    }
}
