using Grpc.Core;
using Grpc.Health.V1;
using Microsoft.Extensions.Hosting;
using static Grpc.Health.V1.HealthCheckResponse.Types;

namespace ReplicatedState.AspNetCore.Health;

/// <summary>The gRPC health protocol, on the port for peers and gRPC clients.</summary>
internal sealed class GrpcHealthService(HealthMonitor health, IHostApplicationLifetime lifetime) : Grpc.Health.V1.Health.HealthBase
{
    public const string Path = "/grpc.health.v1.Health/";
    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(250);

    /// <inheritdoc/>
    public override Task<HealthCheckResponse> Check(HealthCheckRequest request, ServerCallContext context) =>
        StatusOf(request.Service) is not ServingStatus.ServiceUnknown and var status
            ? Task.FromResult(new HealthCheckResponse { Status = status })
            : throw new RpcException(new Grpc.Core.Status(StatusCode.NotFound, "Ask for the service 'ready' or 'live', or for none."));

    /// <inheritdoc/>
    public override async Task Watch(
        HealthCheckRequest request, IServerStreamWriter<HealthCheckResponse> responseStream, ServerCallContext context)
    {
        // An open stream would hold up the server's shutdown.
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, lifetime.ApplicationStopping);
        for (ServingStatus? sent = null; !context.CancellationToken.IsCancellationRequested;)
        {
            bool isLast = end.IsCancellationRequested;
            ServingStatus status = isLast ? ServingStatus.NotServing : StatusOf(request.Service);
            if (status != sent)
                await responseStream.WriteAsync(new() { Status = status }, context.CancellationToken).ConfigureAwait(false);
            if (isLast)
                return;
            sent = status;
            await Task.Delay(WatchInterval, TimeProvider.System, end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private ServingStatus StatusOf(string service) => service switch
    {
        "" or "ready" or "replicatedstate.client.v1.StateMachines" => Of(health.ReadinessFailure()),
        "live" => Of(health.LivenessFailure()),
        _ => ServingStatus.ServiceUnknown,
    };

    private static ServingStatus Of(string? failure) => failure is null ? ServingStatus.Serving : ServingStatus.NotServing;
}
