using System.Runtime.CompilerServices;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Transport.Grpc;

/// <summary>
/// The node's end of a gRPC stream. A message is delivered while gRPC deserializes it, because only then can it be read without a copy.
/// </summary>
/// <remarks>
/// gRPC doesn't tell a marshaller which stream a message belongs to. The marshaller finds it in the async context of the handler, and
/// returns the stream in place of a message.
/// </remarks>
internal sealed class GrpcAcceptedStream(
    IAsyncStreamReader<GrpcAcceptedStream> requests, IServerStreamWriter<IOutgoingMessage> responses, ServerCallContext context)
    : IAcceptedStream
{
    private static readonly AsyncLocal<GrpcAcceptedStream?> Current = new();
    private static readonly Marshaller<GrpcAcceptedStream> Delivery =
        new(static (_, _) => throw new NotSupportedException("This side only receives."), Deliver);

    private IMessageReceiver? _receiver;
    private int _clientBytesMax;

    public string Peer => context.Peer;

    public HttpContext Request => context.GetHttpContext();

    public Metadata Headers => context.RequestHeaders;

    /// <summary>Declares a streaming method. gRPC finds its handler by the name.</summary>
    public static void Bind(ServiceBinderBase binder, StreamName name) => binder.AddMethod(
        new Method<GrpcAcceptedStream, IOutgoingMessage>(
            MethodType.DuplexStreaming, name.Service, name.Method, Delivery, MessageMarshallers.Outgoing),
        (DuplexStreamingServerMethod<GrpcAcceptedStream, IOutgoingMessage>?)null);

    /// <summary>Runs a handler on this stream, or asks the dialler to come again over the announced transport.</summary>
    public async Task ServeAsync(GrpcTransport transport, Func<IAcceptedStream, CancellationToken, Task> handler, bool mayUpgrade = true)
    {
        Current.Value = this;
        _clientBytesMax = transport.Shared.Settings.ClientMessageBytesMax;
        if (!mayUpgrade || transport.Options.Announced is not { } upgrade || !upgrade.IsIn(Headers))
        {
            await handler(this, context.CancellationToken).ConfigureAwait(false);
            return;
        }

        // The dialler ends the stream. If the node did, the dialler's greeting could fail before it has seen the headers.
        await WriteHeadersAsync([upgrade.Header]).ConfigureAwait(false);
        await StreamDrain.RunAsync(this, transport.Shared.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public Task WriteHeadersAsync(Metadata headers) => context.WriteResponseHeadersAsync(headers);

    public ValueTask<bool> ReadAsync(IMessageReceiver receiver, CancellationToken cancellation)
    {
        _receiver = receiver;
        return receiver is IPacedReceiver paced ? ReadInTurnAsync(paced, cancellation) : new(requests.MoveNext(cancellation));
    }

    public ValueTask WriteAsync(IOutgoingMessage message, CancellationToken cancellation = default) =>
        new(responses.WriteAsync(message, cancellation));

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<bool> ReadInTurnAsync(IPacedReceiver receiver, CancellationToken cancellation)
    {
        long? length = await MessagePrefix.PeekLongAsync(Request.Request.BodyReader, _clientBytesMax, cancellation).ConfigureAwait(false);
        if (length is not null)
            await receiver.WaitForTurnAsync(length.Value, cancellation).ConfigureAwait(false);
        return await requests.MoveNext(cancellation).ConfigureAwait(false);
    }

    private static GrpcAcceptedStream Deliver(DeserializationContext message)
    {
        GrpcAcceptedStream stream = Current.Value ?? throw new InvalidOperationException("Only a stream's handler can read it.");
        stream._receiver!.OnMessage(message.PayloadAsReadOnlySequence());
        return stream;
    }
}
