using System.Buffers;
using System.IO.Pipelines;
using Grpc.Core;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.Extensions.Logging;
using ReplicatedState.Client.Tcp;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Clients;
using ReplicatedState.Transport.Peers;

namespace ReplicatedState.Transport.Tcp;

/// <summary>Serves the TCP transport on the port of gRPC. The first bytes of a connection tell them apart.</summary>
internal sealed class TcpServer(NodeTransport transport, IRequestSink sink, IClock clock, IStreamGuard? guard, ILogger logger)
{
    private readonly PeerAcceptor _peers = new(transport, logger);
    private readonly ClientAcceptor _clients = new(transport, sink, clock, logger);

    /// <summary>Connection middleware, for the place behind TLS and the connection limit.</summary>
    public ConnectionDelegate Before(ConnectionDelegate http) => async connection =>
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(
            transport.Stopping, connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default);
        bool isTcp;
        try
        {
            ending.CancelAfter(transport.Settings.Timeout);
            isTcp = await TryReadPrefaceAsync(connection.Transport.Input, ending.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            return; // a probe, which sends nothing
        }

        if (!isTcp)
            connection.Features.Get<TcpPortConnection>()?.ReadOnPool();
        await (isTcp ? ServeAsync(connection, ending) : http(connection)).ConfigureAwait(false);
    };

    /// <summary>Consumes the preface, and nothing if the connection begins otherwise.</summary>
    private static async Task<bool> TryReadPrefaceAsync(PipeReader input, CancellationToken cancellation)
    {
        ReadResult first = await input.ReadAtLeastAsync(TcpProtocol.Preface.Length, cancellation).ConfigureAwait(false);
        var reader = new SequenceReader<byte>(first.Buffer);
        bool isTcp = reader.IsNext(TcpProtocol.Preface, advancePast: true);
        input.AdvanceTo(reader.Position);
        return isTcp;
    }

    private async Task ServeAsync(ConnectionContext connection, CancellationTokenSource ending)
    {
        var stream = new TcpAcceptedStream(connection, transport.Settings.Connections, ending.Token);
        Status end = new(StatusCode.Unavailable, "The node ended the stream.");
        try
        {
            await stream.ReadHeadersAsync(ending.Token).ConfigureAwait(false);
            ending.CancelAfter(Timeout.InfiniteTimeSpan);
            end = await RouteAsync(stream, ending.Token).ConfigureAwait(false);
        }
        catch (RpcException refusal)
        {
            end = refusal.Status;
        }
        catch (InvalidDataException malformed)
        {
            end = new Status(StatusCode.InvalidArgument, malformed.Message);
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            // The dialler has left, or the node stops.
        }
        finally
        {
            await stream.EndAsync(end).ConfigureAwait(false);

            // A client closes first. Closing here with an unread ping would reset the connection, and drop the replies on their way.
            bool isClient = stream.Headers.GetValue(TcpProtocol.PathHeader) == ClientProtocol.Call.Path;
            if (isClient && end.StatusCode == StatusCode.OK)
                ending.CancelAfter(transport.Settings.Timeout);
            else
                await ending.CancelAsync().ConfigureAwait(false);
            await stream.Lingering.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (isClient && transport.Stopping.IsCancellationRequested)
                await DiscardUntilClosedAsync(connection.Transport.Input).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task DiscardUntilClosedAsync(PipeReader input)
    {
        using var timeout = new CancellationTokenSource(ClientAcceptor.LastRepliesTimeout, transport.Settings.Connections.Time);
        await input.CopyToAsync(Stream.Null, timeout.Token).ConfigureAwait(false);
    }

    private async Task<Status> RouteAsync(TcpAcceptedStream stream, CancellationToken cancellation)
    {
        string? path = stream.Headers.GetValue(TcpProtocol.PathHeader);
        Lane? lane = LaneNames.Find(path);
        if (lane is null && path != ClientProtocol.Call.Path)
            return new Status(StatusCode.Unimplemented, "The node knows no stream of that name.");
        TcpPortConnection? connection = stream.Request.Features.Get<TcpPortConnection>();
        if (lane == Lane.Bulk)
            connection?.AllowWaitingForDisk();
        else if (lane != Lane.Control)
            connection?.ReadOnPool();
        if (guard is not null && await guard.CheckAsync(stream.Request).ConfigureAwait(false) is { } refusal)
            return refusal;
        using IDisposable? revocation = guard?.Watch(stream.Request, stream.Dispose);
        int overhead = lane is null ? ClientRequestCodec.OverheadMax : FramesMessage.OverheadMax;
        stream.ReceivedBytesMax = transport.Settings.MaxMessageSize + overhead;
        await (lane is null ? _clients.ServeAsync(stream, cancellation) : _peers.ServeAsync(lane.Value, stream, cancellation))
            .ConfigureAwait(false);
        return Status.DefaultSuccess;
    }
}
