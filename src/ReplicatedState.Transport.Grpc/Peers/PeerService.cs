using Grpc.Core;
using Microsoft.Extensions.Logging;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Peers;

namespace ReplicatedState.Transport.Grpc.Peers;

/// <summary>Receives the streams that other nodes open.</summary>
internal sealed class PeerService(GrpcTransport transport, ILogger<PeerService> logger) : PeerProtocol.ServiceBase
{
    private readonly PeerAcceptor _acceptor = new(transport.Shared, logger);

    public override Task Control(
        IAsyncStreamReader<GrpcAcceptedStream> requests, IServerStreamWriter<IOutgoingMessage> responses, ServerCallContext context) =>
        ReceiveAsync(Lane.Control, requests, responses, context);

    public override Task Bulk(
        IAsyncStreamReader<GrpcAcceptedStream> requests, IServerStreamWriter<IOutgoingMessage> responses, ServerCallContext context) =>
        ReceiveAsync(Lane.Bulk, requests, responses, context);

    public override Task Snapshot(
        IAsyncStreamReader<GrpcAcceptedStream> requests, IServerStreamWriter<IOutgoingMessage> responses, ServerCallContext context) =>
        ReceiveAsync(Lane.Snapshot, requests, responses, context);

    private Task ReceiveAsync(
        Lane lane, IAsyncStreamReader<GrpcAcceptedStream> requests,
        IServerStreamWriter<IOutgoingMessage> responses, ServerCallContext context) =>
        new GrpcAcceptedStream(requests, responses, context)
            .ServeAsync(transport, (stream, cancellation) => _acceptor.ServeAsync(lane, stream, cancellation));
}
