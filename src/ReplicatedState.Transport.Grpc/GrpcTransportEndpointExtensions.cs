using Grpc.AspNetCore.Server;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using ReplicatedState.Transport.Grpc;
using ReplicatedState.Transport.Grpc.Clients;
using ReplicatedState.Transport.Grpc.Peers;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Maps the services for peers and clients.</summary>
public static class GrpcTransportEndpointExtensions
{
    /// <summary>Maps the services of <c>peer.proto</c> and <c>client.proto</c>.</summary>
    /// <remarks>
    /// While large calls fill a sixteenth of the heap, further client streams wait, and fill their windows of HTTP/2. If streams share a
    /// connection, as behind a proxy, give it twice the window of all its streams together.
    /// </remarks>
    /// <param name="endpoints">The route builder.</param>
    /// <param name="localPort">
    /// The only local port on which the services answer; null for all ports. The port of the connection counts, not the one in the
    /// request's headers.
    /// </param>
    public static IEndpointConventionBuilder MapReplicatedStatePeers(this IEndpointRouteBuilder endpoints, int? localPort = null)
    {
        RouteGroupBuilder group = endpoints.MapGroup("");
        group.MapGrpcService<PeerService>();
        group.MapGrpcService<ClientService>().Add(LimitUnaryMemory);
        if (localPort is { } port)
            ((IEndpointConventionBuilder)group).Finally(endpoint => endpoint.RequestDelegate = OnlyOn(port, endpoint.RequestDelegate));
        return group;
    }

    private static void LimitUnaryMemory(EndpointBuilder endpoint)
    {
        if (endpoint.Metadata.OfType<GrpcMethodMetadata>().Any(static grpc => grpc.Method.Type == MethodType.Unary))
            endpoint.RequestDelegate = UnaryRequest.Around(
                endpoint.RequestDelegate!, endpoint.ApplicationServices.GetRequiredService<GrpcTransport>().Shared);
    }

    private static RequestDelegate? OnlyOn(int port, RequestDelegate? next) => next is null ? null : context =>
    {
        if (context.Connection.LocalPort == port)
            return next(context);
        context.Response.StatusCode = StatusCodes.Status404NotFound;
        return Task.CompletedTask;
    };
}
