using Grpc.Core;
using Microsoft.Extensions.Logging;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Clients;
using ReplicatedState.Transport.Peers;

namespace ReplicatedState.Transport;

/// <summary>Does for other transports what ASP.NET Core does for gRPC: checks the caller, limits messages, and finds the handler.</summary>
internal sealed class StreamRouter(NodeTransport transport, IRequestSink sink, IClock clock, IStreamGuard? guard, ILogger logger)
{
    private readonly PeerAcceptor _peers = new(transport, logger);
    private readonly ClientAcceptor _clients = new(transport, sink, clock, logger);

    /// <summary>Serves a stream until it ends.</summary>
    /// <exception cref="RpcException">The stream is refused, or ends with an error. The transport sends the dialler its status.</exception>
    public async Task ServeAsync(string? path, IRoutedStream stream, CancellationToken cancellation)
    {
        Lane? lane = LaneNames.Find(path);
        if (lane is null && path != ClientProtocol.Call.Path)
            throw new RpcException(new Status(StatusCode.Unimplemented, "The node knows no stream of that name."));
        if (guard is not null && await guard.CheckAsync(stream.Request).ConfigureAwait(false) is { } refusal)
            throw new RpcException(refusal);
        using IDisposable? revocation = guard?.Watch(stream.Request, stream.Dispose);
        stream.ReceivedBytesMax = lane is null ? transport.Settings.ClientMessageBytesMax : transport.Settings.Connections.ReceivedBytesMax;
        await (lane is null ? _clients.ServeAsync(stream, cancellation) : _peers.ServeAsync(lane.Value, stream, cancellation))
            .ConfigureAwait(false);
    }
}
