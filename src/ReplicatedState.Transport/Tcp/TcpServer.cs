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
    private readonly StreamRouter _router = new(transport, sink, clock, guard, logger);

    /// <summary>Connection middleware, for the place behind TLS and the connection limit.</summary>
    public ConnectionDelegate Before(ConnectionDelegate http) => async connection =>
    {
        // After a client's last call, only a failed write shows that it has left. Its replies may never come, but pongs do.
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(
            transport.Stopping,
            connection.ConnectionClosed,
            connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default);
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
    /// <exception cref="EndOfStreamException">
    /// It ends without a byte, as when the dialler refuses this node's certificate. Kestrel would log an error about HTTP/2.
    /// </exception>
    private static async Task<bool> TryReadPrefaceAsync(PipeReader input, CancellationToken cancellation)
    {
        ReadResult first = await input.ReadAtLeastAsync(TcpProtocol.Preface.Length, cancellation).ConfigureAwait(false);
        var reader = new SequenceReader<byte>(first.Buffer);
        bool isEmpty = reader.End;
        bool isTcp = reader.IsNext(TcpProtocol.Preface, advancePast: true);
        input.AdvanceTo(reader.Position);
        return isEmpty ? throw new EndOfStreamException() : isTcp;
    }

    private async Task ServeAsync(ConnectionContext connection, CancellationTokenSource ending)
    {
        var stream = new TcpAcceptedStream(connection, transport.Settings.Connections, ending.Token);
        Status end = new(StatusCode.Unavailable, "The node ended the stream.");
        try
        {
            await stream.ReadHeadersAsync(ending.Token).ConfigureAwait(false);
            ending.CancelAfter(Timeout.InfiniteTimeSpan);
            string? path = stream.Headers.GetValue(TcpProtocol.PathHeader);
            ChooseThread(connection.Features.Get<TcpPortConnection>(), LaneNames.Find(path));
            await _router.ServeAsync(path, stream, ending.Token).ConfigureAwait(false);
            end = Status.DefaultSuccess;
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
                CloseAfterSilence(stream, ending);
            else
                await ending.CancelAsync().ConfigureAwait(false);
            await stream.Lingering.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (isClient && transport.Stopping.IsCancellationRequested)
                await DiscardUntilClosedAsync(connection.Transport.Input).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>A client sends a pong every second while it receives the last replies, which may take long.</summary>
    private void CloseAfterSilence(TcpAcceptedStream stream, CancellationTokenSource ending)
    {
        stream.OnSignal = () => ending.CancelAfter(transport.Settings.Timeout);
        stream.OnSignal();
    }

    private async Task DiscardUntilClosedAsync(PipeReader input)
    {
        using var timeout = new CancellationTokenSource(ClientAcceptor.LastRepliesTimeout, transport.Settings.Connections.Time);
        await input.CopyToAsync(Stream.Null, timeout.Token).ConfigureAwait(false);
    }

    /// <summary>Only heartbeats and entries keep a thread of their own.</summary>
    private static void ChooseThread(TcpPortConnection? connection, Lane? lane)
    {
        if (lane == Lane.Bulk)
            connection?.AllowWaitingForDisk();
        else if (lane != Lane.Control)
            connection?.ReadOnPool();
    }
}
