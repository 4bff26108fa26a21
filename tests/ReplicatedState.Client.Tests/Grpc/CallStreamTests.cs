using System.Buffers;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Grpc.Core;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Tests.Apply.Harness;

namespace ReplicatedState.Client.Tests.Grpc;

public sealed class CallStreamTests
{
    /// <summary>gRPC passes on the exception that .NET's HTTP/2 throws for a write on a connection that has just ended.</summary>
    [Fact]
    public async Task A_write_error_of_the_HTTP_2_connection_ends_the_stream()
    {
        using var stream = new CallStream(TimeProvider.System, resultSizeMax: 1024, onSilence: static _ => { });
        stream.Attach(new BreakingStream());
        ValueTask<EndpointReply> reply = stream.SendAsync(default, CancellationToken.None);
        await stream.ServeAsync().WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Equal(Delivery.Lost, (await reply).Delivery);
        Assert.True(stream.IsClosed);
    }

    [Theory]
    [InlineData(StatusCode.Unauthenticated, ReplyStatus.Unauthenticated)]
    [InlineData(StatusCode.PermissionDenied, ReplyStatus.AccessDenied)]
    public async Task A_refusal_that_a_write_notices_answers_sent_and_late_calls(StatusCode code, ReplyStatus status)
    {
        using var stream = new CallStream(TimeProvider.System, resultSizeMax: 1024, onSilence: static _ => { });
        stream.Attach(new BreakingStream(new RpcException(new Status(code, "Not you."))));
        ValueTask<EndpointReply> sent = stream.SendAsync(default, CancellationToken.None);

        await stream.ServeAsync().WaitAsync(TimeSpan.FromSeconds(30));

        ValueTask<EndpointReply> late = stream.SendAsync(default, CancellationToken.None);
        foreach (EndpointReply reply in new[] { await sent, await late })
            Assert.Equal((Delivery.Answered, status, "Not you."), (reply.Delivery, reply.Status, reply.Message));
        Assert.True(stream.IsRefused);
    }

    [Fact]
    public async Task Nothing_is_written_to_a_node_that_has_announced_a_refusal()
    {
        using var stream = new CallStream(TimeProvider.System, resultSizeMax: 1024, onSilence: static _ => { });
        var refusing = new BreakingStream { IsBeingRefused = true };
        stream.Attach(refusing);
        ValueTask<EndpointReply> reply = stream.SendAsync(default, CancellationToken.None);
        Task serving = stream.ServeAsync();

        refusing.End(new Status(StatusCode.Unauthenticated, "Not you."));

        await serving.WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Equal(ReplyStatus.Unauthenticated, (await reply).Status);
    }

    [Fact]
    public async Task A_refusal_after_the_node_has_accepted_the_stream_leaves_the_outcome_of_sent_calls_open()
    {
        using var stream = new CallStream(TimeProvider.System, resultSizeMax: 1024, onSilence: static _ => { });
        var ofProxy = new RpcException(new Status(StatusCode.Unauthenticated, "The token has expired."));
        stream.Attach(new BreakingStream(ofProxy) { Headers = ClientProtocol.Accept(1024) });
        ValueTask<EndpointReply> sent = stream.SendAsync(default, CancellationToken.None);

        await stream.ServeAsync().WaitAsync(TimeSpan.FromSeconds(30));

        Assert.Equal(Delivery.Lost, (await sent).Delivery);
        Assert.Equal(Delivery.NotSent, (await stream.SendAsync(default, CancellationToken.None)).Delivery);
    }

    [Fact]
    public async Task Calls_queued_after_the_last_sent_message_are_reported_as_not_sent()
    {
        using var stream = new CallStream(TimeProvider.System, resultSizeMax: 1024, onSilence: static _ => { });
        stream.Attach(new BreakingStream());
        var large = new ClientRequest { Kind = ClientCallKind.Command, Payload = new byte[ClientProtocol.BatchSizeTarget] };
        ValueTask<EndpointReply> first = stream.SendAsync(large, CancellationToken.None);
        ValueTask<EndpointReply> second = stream.SendAsync(large, CancellationToken.None);

        await stream.ServeAsync().WaitAsync(TimeSpan.FromSeconds(30));

        Assert.Equal(Delivery.Lost, (await first).Delivery);
        Assert.Equal(Delivery.NotSent, (await second).Delivery);
    }

    [Fact]
    public async Task Cancelled_calls_dont_fill_the_queue_of_a_stream_that_sends_nothing()
    {
        using var stream = new CallStream(new FakeTimeProvider(), resultSizeMax: 1024, onSilence: static _ => { });
        var large = new ClientRequest { Kind = ClientCallKind.Query, Payload = new byte[1024 * 1024] };
        ValueTask<EndpointReply> first = stream.SendAsync(large, CancellationToken.None);
        for (int call = 0; call < 100; call++)
        {
            using var caller = new CancellationTokenSource();
            ValueTask<EndpointReply> cancelled = stream.SendAsync(large, caller.Token);
            await caller.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(cancelled.AsTask);
        }

        ValueTask<EndpointReply> last = stream.SendAsync(large, CancellationToken.None);
        stream.Attach(new BreakingStream());
        await stream.ServeAsync().WaitAsync(TimeSpan.FromSeconds(30));

        Assert.Equal((Delivery.Lost, Delivery.NotSent), ((await first).Delivery, (await last).Delivery));
    }

    [Fact]
    public void A_message_is_dropped_only_if_none_of_its_calls_is_wanted()
    {
        var batches = new OutgoingBatches(messageSizeTarget: 3);
        for (byte item = 1; item <= 16; item++)
            batches.Append(1)[0] = item;

        batches.DropUnwanted(new Dictionary<ulong, bool> { [4] = true, [12] = true });

        Assert.Equal(7, batches.QueuedBytes);
        foreach (byte[] expected in new byte[][] { [4, 5, 6], [10, 11, 12], [16] })
        {
            using WireMessage message = batches.Take()!;
            Assert.Equal(expected, message.Bytes.ToArray());
            Assert.Equal(expected[^1], batches.TakenThrough);
        }
    }

    [Fact]
    public async Task A_write_that_lacks_memory_ends_the_stream()
    {
        using var stream = new CallStream(TimeProvider.System, resultSizeMax: 1024, onSilence: static _ => { });
        stream.Attach(new BreakingStream(new InsufficientMemoryException()));
        ValueTask<EndpointReply> reply = stream.SendAsync(default, CancellationToken.None);

        await stream.ServeAsync().WaitAsync(TimeSpan.FromSeconds(30));

        Assert.Equal(Delivery.Lost, (await reply).Delivery);
    }

    [Fact]
    public async Task After_a_call_got_no_memory_the_next_one_is_accepted_and_counts_as_sent()
    {
        using var stream = new CallStream(TimeProvider.System, resultSizeMax: 1024, onSilence: static _ => { });
        using var huge = new HugePayload();
        var tooLarge = new ClientRequest { Kind = ClientCallKind.Command, Payload = huge.Memory };
        stream.Attach(new BreakingStream());
        Assert.Throws<OutOfMemoryException>(() => { _ = stream.SendAsync(tooLarge, CancellationToken.None).AsTask(); });
        ValueTask<EndpointReply> reply = stream.SendAsync(default, CancellationToken.None);
        Assert.False(reply.IsCompleted);

        await stream.ServeAsync().WaitAsync(TimeSpan.FromSeconds(30));

        Assert.Equal(Delivery.Lost, (await reply).Delivery);
    }

    [Theory]
    [InlineData(new[] { 1_000_000 }, new[] { true })]
    [InlineData(new[] { 100 }, new[] { false })]
    [InlineData(new[] { 40_000, 40_000 }, new[] { false, true })]
    [InlineData(new[] { 40_000, 100 }, new[] { false, false })]
    public async Task A_large_result_that_arrives_in_pieces_is_copied_only_to_join_them(int[] sizes, bool[] staysInMessage)
    {
        using var stream = new CallStream(new FakeTimeProvider(), resultSizeMax: 1 << 20, onSilence: static _ => { });
        byte[][] results = [.. sizes.Select(RandomNumberGenerator.GetBytes)];
        var replies = new List<Task<EndpointReply>>();
        var batch = new List<byte>();
        foreach (byte[] result in results)
        {
            ValueTask<EndpointReply> reply = stream.SendAsync(default, CancellationToken.None);
            replies.Add(reply.AsTask());
            batch.AddRange(Reply(id: (ulong)replies.Count, result));
        }

        ((IMessageReceiver)stream).OnMessage(Segments.Of([.. batch], sizeOfEach: 50));

        // Memory that was returned to the pool too early is overwritten here.
        WireMessage.Copy(new ReadOnlySequence<byte>(new byte[batch.Count])).Dispose();
        foreach ((Task<EndpointReply> reply, byte[] result, bool stays) in replies.Zip(results, staysInMessage))
        {
            using ReplyBuffer body = (await reply.WaitAsync(TimeSpan.FromSeconds(30))).Body;
            Assert.True(body.Bytes.Span.SequenceEqual(result));
            Assert.True(MemoryMarshal.TryGetArray(body.Bytes, out ArraySegment<byte> place));
            Assert.Equal(stays, place.Offset > 0); // a copy begins its array
        }
    }

    private static byte[] Reply(ulong id, byte[] body)
    {
        int size = ProtoWriter.SizeOfField(id) + ProtoWriter.SizeOfField(body.Length);
        byte[] bytes = new byte[ProtoWriter.SizeOfFrame(size)];
        var writer = new ProtoWriter(bytes);
        writer.Frame(ClientProtocol.BatchItem, size);
        writer.Field(1, id);
        writer.Field(3, body);
        return bytes;
    }

    /// <summary>Has only a length, with which a message is larger than any array.</summary>
    private sealed class HugePayload : MemoryManager<byte>
    {
        public override Memory<byte> Memory => CreateMemory(Array.MaxLength - WireMessage.Headroom);

        public override Span<byte> GetSpan() => throw new NotSupportedException();

        public override MemoryHandle Pin(int elementIndex = 0) => throw new NotSupportedException();

        public override void Unpin() => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
        }
    }
}
