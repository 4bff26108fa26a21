using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using Grpc.Core;
using Grpc.Net.Client;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Tests.Grpc;

/// <summary>The real gRPC library reads a prepared response through a <see cref="LongMessageHandler"/>.</summary>
public sealed class LongMessageTests
{
    private const int Short = 4096;

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(int.MaxValue)]
    public async Task Messages_arrive_in_order_and_the_library_copies_only_short_ones(int bytesPerRead)
    {
        int[] lengths = [Short + 1, 0, 100_000, Short + 1, Short, 1];
        byte[][] sent = [.. lengths.Select(static (length, i) => Enumerable.Range(i, length).Select(static n => (byte)n).ToArray())];
        using var call = new Call([.. sent.SelectMany(static message => Prefix(message.Length).Concat(message))], 100_000, bytesPerRead);

        foreach (byte[] message in sent)
        {
            Assert.True(await call.Replies.MoveNext());
            using WireMessage copied = call.Replies.Current;
            using WireMessage? taken = call.Handler.Take();
            Assert.Equal(message, (taken ?? copied).Bytes.ToArray());
            Assert.Equal(message.Length > Short ? 0 : message.Length, copied.Length);
        }

        Assert.False(await call.Replies.MoveNext());
    }

    [Fact]
    public async Task A_message_that_gets_no_memory_leaves_no_buffer_in_the_shared_pool_twice()
    {
        using var call = new Call([.. Prefix(0), .. Prefix(Array.MaxLength + 1)], int.MaxValue);
        Assert.True(await call.Replies.MoveNext());

        // The pool has a part for each thread, so the read has to end on this one.
        Task<bool> read = call.Replies.MoveNext();
        Assert.True(read.IsCompleted);
        byte[][] rented = [.. Enumerable.Range(0, 100).Select(static _ => ArrayPool<byte>.Shared.Rent(Short))];

        Assert.Equal(rented.Length, rented.Distinct().Count());
        Assert.IsType<OutOfMemoryException>((await Assert.ThrowsAsync<RpcException>(() => read)).Status.DebugException);
    }

    [Theory]
    [InlineData(100_001, 5, StatusCode.ResourceExhausted)]
    [InlineData(100_000, 3, StatusCode.Unavailable)]
    [InlineData(100_000, 5_000, StatusCode.Unavailable)]
    public async Task A_message_that_is_too_long_or_incomplete_ends_the_stream(int length, int received, StatusCode expected)
    {
        using var call = new Call([.. Prefix(length).Concat(new byte[length]).Take(received)], 100_000);

        Assert.Equal(expected, (await Assert.ThrowsAsync<RpcException>(() => call.Replies.MoveNext())).StatusCode);
        Assert.Null(call.Handler.Take());
    }

    private static byte[] Prefix(int length)
    {
        byte[] prefix = new byte[5];
        BinaryPrimitives.WriteInt32BigEndian(prefix.AsSpan(1), length);
        return prefix;
    }

    private sealed class Call : IDisposable
    {
        private readonly GrpcChannel _channel;

        public Call(byte[] body, int receivedBytesMax, int bytesPerRead = int.MaxValue)
        {
            Handler = new LongMessageHandler(new Server(new Body(body, bytesPerRead)), receivedBytesMax);
            _channel = GrpcChannel.ForAddress(
                "http://node.invalid", new() { HttpHandler = Handler, MaxReceiveMessageSize = receivedBytesMax });
            var method = new Method<IOutgoingMessage, WireMessage>(
                MethodType.DuplexStreaming, "service", "method", MessageMarshallers.Outgoing, MessageMarshallers.Owned);
            Replies = _channel.CreateCallInvoker().AsyncDuplexStreamingCall(method, null, default).ResponseStream;
        }

        public LongMessageHandler Handler { get; }

        public IAsyncStreamReader<WireMessage> Replies { get; }

        public void Dispose() => _channel.Dispose();
    }

    private sealed class Server(Stream body) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage
            {
                Version = HttpVersion.Version20,
                Content = new StreamContent(body) { Headers = { ContentType = new("application/grpc") } },
                TrailingHeaders = { { "grpc-status", "0" } },
            });
    }

    private sealed class Body(byte[] bytes, int bytesPerRead) : MemoryStream(bytes)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            new(Read(buffer.Span[..Math.Min(buffer.Length, bytesPerRead)]));
    }
}
