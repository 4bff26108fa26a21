using Grpc.Core;
using Grpc.Health.V1;
using Microsoft.Extensions.Hosting;
using static Grpc.Health.V1.HealthCheckResponse.Types;

namespace ReplicatedState.AspNetCore.Health;

/// <summary>The gRPC health protocol, on the port for peers and gRPC clients.</summary>
internal sealed class GrpcHealthService(HealthMonitor health, IHostApplicationLifetime lifetime) : Grpc.Health.V1.Health.HealthBase
{
    public const string Path = "/grpc.health.v1.Health/";
    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(500);
    private readonly Lock _gate = new();
    private Task<(bool IsLive, bool IsReady)>? _nextProbe;

    /// <inheritdoc/>
    public override Task<HealthCheckResponse> Check(HealthCheckRequest request, ServerCallContext context) =>
        StatusOf(request.Service, health.Probe()) is not ServingStatus.ServiceUnknown and var status
            ? Task.FromResult(new HealthCheckResponse { Status = status })
            : throw new RpcException(new Grpc.Core.Status(StatusCode.NotFound, "Ask for the service 'ready' or 'live', or for none."));

    /// <inheritdoc/>
    public override async Task Watch(
        HealthCheckRequest request, IServerStreamWriter<HealthCheckResponse> responseStream, ServerCallContext context)
    {
        // An open stream would hold up the server's shutdown.
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, lifetime.ApplicationStopping);
        Task<(bool IsLive, bool IsReady)> probe = Task.FromResult(health.Probe());
        for (ServingStatus? sent = null; !context.CancellationToken.IsCancellationRequested;)
        {
            bool isLast = end.IsCancellationRequested;
            ServingStatus status = isLast ? ServingStatus.NotServing : StatusOf(request.Service, await probe.ConfigureAwait(false));
            if (status != sent)
                await responseStream.WriteAsync(new() { Status = status }, context.CancellationToken).ConfigureAwait(false);
            if (isLast)
                return;
            sent = status;
            Task waiting = (probe = NextProbe()).WaitAsync(end.Token);
            await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>One timer and one status serve all streams, because a balancing client keeps one open for each connection.</summary>
    private Task<(bool IsLive, bool IsReady)> NextProbe()
    {
        lock (_gate)
            return _nextProbe is { IsCompleted: false } ? _nextProbe : _nextProbe = ProbeLaterAsync();
    }

    private async Task<(bool IsLive, bool IsReady)> ProbeLaterAsync()
    {
        await Task.Delay(WatchInterval, TimeProvider.System).ConfigureAwait(false);
        return health.Probe();
    }

    private static ServingStatus StatusOf(string service, (bool IsLive, bool IsReady) probe) => service switch
    {
        "" or "ready" or "replicatedstate.client.v1.StateMachines" => Of(probe.IsReady),
        "live" => Of(probe.IsLive),
        _ => ServingStatus.ServiceUnknown,
    };

    private static ServingStatus Of(bool passes) => passes ? ServingStatus.Serving : ServingStatus.NotServing;
}
