using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using ReplicatedState.AspNetCore.Dashboard;
using ReplicatedState.AspNetCore.Security;
using ReplicatedState.AspNetCore.Service;

namespace ReplicatedState.AspNetCore.Administration;

/// <summary>The routes that show the cluster and change it, with their aliases.</summary>
internal static class ClusterRoutes
{
    /// <summary>Maps the routes; without <c>admin_api.enabled</c>, only the one for health.</summary>
    public static void Map(IEndpointRouteBuilder routes, bool isEnabled)
    {
        Read(routes, "/health/detailed", static (requests, context) => requests.HealthAsync(context));
        if (!isEnabled)
            return;
        Read(routes, "/cluster/nodes", static (requests, context) => requests.NodesAsync(context));
        Read(routes, "/nodes", static (requests, context) => requests.NodesAsync(context));
        Read(routes, "/cluster/nodes/{id}", static (requests, context) => requests.NodeAsync(context));
        Read(routes, "/cluster/changes/{id}", static (requests, context) => requests.ChangeAsync(context));
        Read(routes, "/cluster/status", static (requests, context) => requests.StatusAsync(context));
        Read(routes, "/cluster/quorum", static (requests, context) => requests.QuorumAsync(context));
        Read(routes, "/leader", static (requests, context) => requests.LeaderAsync(context));
        routes.MapGet("/events", Guarded<EventRequests>(static (events, context) => events.StreamAsync(context)))
            .RequireRole(AccessRole.Viewer);
        routes.MapGet("/ui/stream", Guarded<DashboardRequests>(static (dashboard, context) => dashboard.StreamAsync(context)))
            .RequireRole(AccessRole.Viewer);
        // The files hold no data, and the page must load before it can ask for a key.
        routes.MapGet("/ui/{file?}", DashboardFiles.AnswerAsync);

        Change(routes, AccessRole.Admin, "/cluster/nodes", static (requests, context) => requests.AddAsync(context));
        Change(routes, AccessRole.Admin, "/nodes/add", static (requests, context) => requests.AddAsync(context));
        Change(routes, AccessRole.Admin, "/nodes/remove", static (requests, context) => requests.RemoveNamedAsync(context));
        Change(routes, AccessRole.Admin, "/cluster/nodes/{id}/promote", static (requests, context) => requests.PromoteAsync(context));
        Change(routes, AccessRole.Admin, "/cluster/nodes/{id}/readmit", static (requests, context) => requests.ReadmitAsync(context));
        Change(routes, AccessRole.Operator, "/leader/transfer", static (requests, context) => requests.TransferAsync(context));
        Change(routes, AccessRole.Operator, "/leadership/transfer", static (requests, context) => requests.TransferAsync(context));
        Change(routes, AccessRole.Operator, "/leader/stepdown", static (requests, context) => requests.StepDownAsync(context));
        Change(routes, AccessRole.Operator, "/leadership/stepdown", static (requests, context) => requests.StepDownAsync(context));
        Change(routes, AccessRole.Operator, "/snapshot", static (requests, context) => requests.SnapshotAsync(context));
        routes.MapDelete("/cluster/nodes/{id}", Guarded<ChangeRequests>(static (requests, context) => requests.RemoveAsync(context)))
            .RequireRole(AccessRole.Admin, changesCluster: true);

        Change<DrainRequests>(routes, AccessRole.Operator, "/cluster/nodes/{id}/drain", static (node, context) => node.DrainAsync(context));
        Change<DrainRequests>(routes, AccessRole.Operator, "/cluster/nodes/{id}/undrain", static (node, context) => node.EndAsync(context));
        Change<UpgradeRequests>(routes, AccessRole.Admin, "/upgrade/version", static (upgrade, context) => upgrade.VersionAsync(context));
        Change<UpgradeRequests>(routes, AccessRole.Admin, "/upgrade/level", static (upgrade, context) => upgrade.LevelAsync(context));
        routes.MapGet("/upgrade", Guarded<UpgradeRequests>(static (upgrade, context) => upgrade.StatusAsync(context)))
            .RequireRole(AccessRole.Viewer);
        Change<DataRequests>(routes, AccessRole.Operator, "/compare", static (data, context) => data.CompareAsync(context));

        // These two expose all data, so they are guarded and audited like changes.
        Change<DataRequests>(routes, AccessRole.Admin, "/backup", static (data, context) => data.BackupAsync(context));
        routes.MapGet("/log", Guarded<DataRequests>(static (data, context) => data.LogAsync(context)))
            .RequireRole(AccessRole.Admin, changesCluster: true);
    }

    private static void Read(IEndpointRouteBuilder routes, string path, Func<ReadRequests, HttpContext, Task> answer) =>
        routes.MapGet(path, Guarded(answer)).RequireRole(AccessRole.Viewer);

    private static void Change(
        IEndpointRouteBuilder routes, AccessRole role, string path, Func<ChangeRequests, HttpContext, Task> answer) =>
        Change<ChangeRequests>(routes, role, path, answer);

    private static void Change<TRequests>(
        IEndpointRouteBuilder routes, AccessRole role, string path, Func<TRequests, HttpContext, Task> answer)
        where TRequests : notnull => routes.MapPost(path, Guarded(answer)).RequireRole(role, changesCluster: true);

    private static RequestDelegate Guarded<TRequests>(Func<TRequests, HttpContext, Task> answer)
        where TRequests : notnull => async context =>
    {
        try
        {
            await answer(context.RequestServices.GetRequiredService<TRequests>(), context).ConfigureAwait(false);
        }
        catch (ConsensusException error)
        {
            await Calls.CallProblem.WriteAsync(context, error, default).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            await Calls.CallProblem.WriteCancelledAsync(context, !HttpMethods.IsGet(context.Request.Method)).ConfigureAwait(false);
        }
    };
}
