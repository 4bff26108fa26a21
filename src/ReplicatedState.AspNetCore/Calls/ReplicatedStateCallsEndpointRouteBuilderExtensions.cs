using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using ReplicatedState.AspNetCore.Calls;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Endpoints;
using ReplicatedState.AspNetCore.Security;

// In the namespace where developers look for MapX methods.
namespace Microsoft.AspNetCore.Builder;

/// <summary>Maps routes through which HTTP clients call the machines of a node in JSON.</summary>
public static class ReplicatedStateCallsEndpointRouteBuilderExtensions
{
    /// <summary>
    /// Maps <c>POST {prefix}/apply</c> and <c>POST {prefix}/read</c> on the HTTP endpoint. They execute any command and any query of the
    /// machines that this node hosts, in JSON.
    /// </summary>
    /// <param name="endpoints">The application.</param>
    /// <param name="prefix">The path before the two routes. <c>admin_api.path_prefix</c> replaces the default.</param>
    /// <returns>The two routes, for conventions such as <c>RequireAuthorization</c>.</returns>
    /// <remarks>
    /// Every client that reaches these routes can execute every command, including those that no route of the application offers. That is
    /// why they exist only after this call. Add <c>RequireAuthorization</c>, or make the endpoint reachable for trusted clients only.
    /// <para>The routes work on every node, also on followers. They don't exist on the port for peers and gRPC clients.</para>
    /// </remarks>
    /// <exception cref="InvalidOperationException"><c>AddReplicatedState</c> was not called.</exception>
    public static RouteGroupBuilder MapReplicatedStateCalls(this IEndpointRouteBuilder endpoints, string prefix = "/consensus")
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        if (endpoints.ServiceProvider.GetService<IServiceProviderIsService>()?.IsService(typeof(CallService)) != true)
            throw new InvalidOperationException("The application has no node: call AddReplicatedState first.");
        RouteGroupBuilder group = endpoints.MapGroup(endpoints.ServiceProvider.GetRequiredService<LiveOptions>().PrefixFor(prefix));
        group.MapPost("/apply", static context => context.RequestServices.GetRequiredService<CallService>().ApplyAsync(context))
            .RequireRole(AccessRole.Operator);
        group.MapPost("/read", static context => context.RequestServices.GetRequiredService<CallService>().ReadAsync(context))
            .RequireRole(AccessRole.Viewer);
        return group;
    }
}
