using System.Buffers;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using Grpc.Core;
using Grpc.Net.Client;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Grpc;

/// <summary>A gRPC stream that this process has opened.</summary>
internal sealed class GrpcDialledStream(
    GrpcConnection connection,
    GrpcChannel channel,
    LongMessageHandler longMessages,
    AsyncDuplexStreamingCall<IOutgoingMessage, WireMessage> call) : IDialledStream
{
    private bool _disposed;

    public string Transport => "gRPC";

    public bool IsFallback { get; set; }

    public Metadata Headers { get; private set; } = Metadata.Empty;

    public IReadOnlyList<string>? CertificateNames => connection.CertificateNames;

    /// <inheritdoc cref="Connections.NodeDialler.OpenAsync"/>
    public static async Task<GrpcDialledStream> OpenAsync(
        GrpcConnection connection, StreamName name, Metadata headers, IOutgoingMessage? greeting, CancellationToken cancellation)
    {
        // The stream serves all callers for hours, and gRPC would make it a span of the first one. Its activity returns with this method.
        Activity.Current = null;
        var method = new Method<IOutgoingMessage, WireMessage>(
            MethodType.DuplexStreaming, name.Service, name.Method, MessageMarshallers.Outgoing, MessageMarshallers.Owned);
        GrpcChannel channel = connection.BeginStream(out LongMessageHandler longMessages);
        try
        {
            AsyncDuplexStreamingCall<IOutgoingMessage, WireMessage> call =
                channel.CreateCallInvoker().AsyncDuplexStreamingCall(method, null, new CallOptions(headers));
            var stream = new GrpcDialledStream(connection, channel, longMessages, call);
            if (greeting is not null)
                await stream.WriteAsync(greeting, cancellation).ConfigureAwait(false);
            stream.Headers = await call.ResponseHeadersAsync.WaitAsync(cancellation).ConfigureAwait(false);
            return stream;
        }
        catch
        {
            connection.OnStreamEnded(channel);
            throw;
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<bool> ReadAsync(IMessageReceiver receiver, CancellationToken cancellation)
    {
        longMessages.Receiver = receiver;
        if (!await call.ResponseStream.MoveNext(cancellation).ConfigureAwait(false))
            return false;
        using WireMessage message = call.ResponseStream.Current;
        using WireMessage? longMessage = longMessages.Take();
        receiver.OnMessage(new ReadOnlySequence<byte>((longMessage ?? message).Memory));
        return true;
    }

    public ValueTask WriteAsync(IOutgoingMessage message, CancellationToken cancellation = default) =>
        new(call.RequestStream.WriteAsync(message, cancellation));

    public Task CompleteAsync() => call.RequestStream.CompleteAsync();

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _disposed, true))
            return;
        call.Dispose();
        connection.OnStreamEnded(channel);
    }
}
