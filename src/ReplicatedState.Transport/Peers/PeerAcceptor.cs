using Grpc.Core;
using Microsoft.Extensions.Logging;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Transport.Peers;

/// <summary>Serves the streams that other nodes open.</summary>
internal sealed partial class PeerAcceptor(NodeTransport transport, ILogger logger)
{
    /// <summary>Answers the greeting, and delivers frames until the stream ends.</summary>
    public async Task ServeAsync(Lane lane, IAcceptedStream stream, CancellationToken cancellation)
    {
        ITransportReceiver receiver = transport.Receiver
            ?? throw new RpcException(new Status(StatusCode.Unavailable, "The node is not ready for peers."));
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation, transport.Stopping);
        var frames = new LaneReceiver(lane, receiver, stream.Request.Features.Get<PeerProof>(), transport.Settings);
        try
        {
            if (!await stream.ReadAsync(frames, ending.Token).ConfigureAwait(false) || frames.Welcome is null)
                return;
            var welcome = new FramesMessage { FrameSizeMax = transport.Settings.MaxMessageSize };
            welcome.Add(frames.Welcome);
            await stream.WriteHeadersAsync([]).ConfigureAwait(false);
            await stream.WriteAsync(welcome, ending.Token).ConfigureAwait(false);
            welcome.Clear();
            if (!frames.IsAccepted)
                return;
            stream.Request.Features.Get<IPeerPortConnection>()?.ServeMember();
            await stream.ReadAllAsync(frames, ending.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is WireFormatException or InvalidDataException)
        {
            if (e is WireFormatException { IsUnwelcome: true })
                LogUnwelcome(logger, lane, stream.Peer, e.Message);
            else
                LogMalformed(logger, lane, stream.Peer, e.Message);
            throw new RpcException(new Status(StatusCode.InvalidArgument, e.Message));
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            LogEnded(logger, lane, stream.Peer, e.Message);
            throw new RpcException(new Status(StatusCode.Unavailable, "The node ended the stream."));
        }
        finally
        {
            frames.Close();
        }
    }

    [LoggerMessage(
        65,
        LogLevel.Warning,
        "Closed the {Lane} stream from {Peer}, because it violates the peer protocol: {Reason} "
            + "Check that the sender is a node of this cluster with a compatible version.")]
    private static partial void LogMalformed(ILogger logger, Lane lane, string peer, string reason);

    [LoggerMessage(66, LogLevel.Debug, "The {Lane} stream from {Peer} ended: {Reason}")]
    private static partial void LogEnded(ILogger logger, Lane lane, string peer, string reason);

    [LoggerMessage(67, LogLevel.Information, "Closed the {Lane} stream from {Peer}: {Reason}")]
    private static partial void LogUnwelcome(ILogger logger, Lane lane, string peer, string reason);
}
