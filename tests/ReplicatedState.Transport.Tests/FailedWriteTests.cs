using System.Buffers;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Clients;
using ReplicatedState.Transport.Grpc;
using ReplicatedState.Transport.Peers;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests;

/// <summary>A write fails, as for lack of memory, while its connection stays intact.</summary>
public sealed class FailedWriteTests
{
    private readonly TransportSettings _settings = new GrpcTransportOptions().ToSettings(TimeProvider.System);

    [Theory]
    [InlineData(typeof(InsufficientMemoryException))]
    [InlineData(typeof(IOException))]
    [InlineData(typeof(InvalidOperationException))]
    public async Task A_lane_ends_its_stream_so_that_it_is_dialled_again(Type failure)
    {
        using var stream = new StarvedStream { Failure = (Exception)Activator.CreateInstance(failure, "No memory.")! };
        var queue = new LaneQueue(_settings);
        queue.Open(_settings.MaxMessageSize);
        queue.Resume();
        Assert.True(queue.TryAdd(Frame.Of("entries"u8)));

        string? reason = await new LaneWriter(Lane.Bulk, queue, _settings).RunAsync(stream, null, default).WaitAsync(Wait.Limit);

        Assert.Equal("No memory.", reason);
        Assert.True(stream.IsDisposed);
    }

    [Fact]
    public async Task A_write_that_the_end_of_the_reading_side_has_cancelled_gives_no_reason_of_its_own()
    {
        using var stream = new StarvedStream { Failure = new RpcException(Status.DefaultCancelled) };
        var queue = new LaneQueue(_settings);
        queue.Open(_settings.MaxMessageSize);
        queue.Resume();
        Assert.True(queue.TryAdd(Frame.Of("entries"u8)));

        Task<string?> writing = new LaneWriter(Lane.Bulk, queue, _settings).RunAsync(stream, null, new CancellationToken(canceled: true));

        Assert.Null(await writing.WaitAsync(Wait.Limit));
    }

    [Fact]
    public async Task A_node_ends_the_clients_stream_instead_of_taking_calls_that_it_never_answers()
    {
        using var stream = new StarvedStream();
        using var transport = new NodeTransport(_settings, NullLogger.Instance);
        var acceptor = new ClientAcceptor(transport, ScriptedNode.Echo(), new SystemClock(), NullLogger.Instance);

        await Assert.ThrowsAsync<InsufficientMemoryException>(() => acceptor.ServeAsync(stream, default).WaitAsync(Wait.Limit));
    }

    /// <summary>Receives one call and then nothing. Every write fails.</summary>
    private sealed class StarvedStream : IDialledStream, IAcceptedStream
    {
        public Exception Failure { get; init; } = new InsufficientMemoryException("No memory.");

        public bool IsDisposed { get; private set; }

        public string Transport => "starved";

        public string Peer => "a client";

        public HttpContext Request { get; } = new DefaultHttpContext();

        public Metadata Headers => Metadata.Empty;

        public IReadOnlyList<string>? CertificateNames => null;

        public async ValueTask<bool> ReadAsync(IMessageReceiver receiver, CancellationToken cancellation)
        {
            byte[] batchOfOneEmptyCall = [(ClientProtocol.BatchItem << 3) | 2, 0];
            receiver.OnMessage(new ReadOnlySequence<byte>(batchOfOneEmptyCall));
            await Task.Delay(Timeout.Infinite, cancellation);
            return false;
        }

        public ValueTask WriteAsync(IOutgoingMessage message, CancellationToken cancellation) => throw Failure;

        public Task WriteHeadersAsync(Metadata headers) => Task.CompletedTask;

        public Task CompleteAsync() => Task.CompletedTask;

        public void Dispose() => IsDisposed = true;
    }
}
