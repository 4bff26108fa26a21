using System.Buffers;
using System.Runtime.InteropServices;
using Google.Protobuf;
using ReplicatedState.Protocol.Client.V1;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Transport.Clients;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

public sealed class CallReceiverTests
{
    private readonly ReplyStream _replies = new(unansweredMax: 1000);
    private readonly SetClock _clock = new();

    [Theory]
    [InlineData(RequestKind.Command, 64)]
    [InlineData(RequestKind.Page, 64)]
    [InlineData(RequestKind.Query, 32)]
    public void Calls_whose_results_are_never_dropped_are_refused_while_too_many_bytes_wait(RequestKind kind, int limitMiB)
    {
        byte[] result = new byte[1024 * 1024];
        var node = new ScriptedNode((_, request) =>
        {
            request.Payload.Release();
            request.Complete(new NodeReply { Body = result, Cursor = 9 });
        });
        var call = new ClientRequest { Kind = (Kind)kind, InPages = true, Page = 1 };

        Receive(node, Batch(call, 100));
        Assert.Equal(limitMiB, node.Requests.Count);

        _replies.Take()!.Dispose();
        Receive(node, Batch(call, 2));
        Assert.Equal(limitMiB + 1, node.Requests.Count);

        Receive(node, Batch(new ClientRequest { Kind = Kind.Page, Cursor = 9, Page = 0 }, 1));
        Assert.Equal(limitMiB + 2, node.Requests.Count); // a result can always be released
    }

    [Fact]
    public void The_timeout_of_a_call_includes_the_time_of_those_before_it_in_its_message()
    {
        var node = new ScriptedNode((_, _) => _clock.MonotonicMs += 4);

        Receive(node, Batch(new ClientRequest { Kind = Kind.Query, TimeoutMs = 10 }, 3));

        Assert.Equal([10, 10, 10], node.Requests.Select(static asked => asked.DeadlineMs));
    }

    [Theory]
    [InlineData(RequestKind.Query)]
    [InlineData(RequestKind.Watch)]
    public void A_waiting_read_does_not_keep_the_commands_of_its_message(RequestKind kind)
    {
        var node = new ScriptedNode(static (node, request) => node.Kept.Enqueue(request));
        var command = new ClientRequest { Kind = Kind.Command, Payload = ByteString.CopyFrom(new byte[400]) };
        var read = new ClientRequest { Kind = (Kind)kind, Payload = ByteString.CopyFrom(7, 8, 9) };

        Receive(node, [.. Batch(command, 100), .. Batch(read, 1)]);

        Assert.True(MemoryMarshal.TryGetArray(node.Kept.Last().Payload.Memory, out ArraySegment<byte> kept));
        Assert.Equal<byte>([7, 8, 9], kept);
        Assert.InRange(kept.Array!.Length, 3, AdmissionLimit.SmallBytesMax);
    }

    [Fact]
    public void No_call_of_a_malformed_message_is_submitted()
    {
        ScriptedNode node = ScriptedNode.Echo();
        byte[] truncatedCall = [0x0A, 1, 0x08];

        Assert.Throws<InvalidDataException>(() => Receive(node, [.. Batch(new ClientRequest { Kind = Kind.Query }, 2), .. truncatedCall]));

        Assert.Empty(node.Requests);
    }

    [Fact]
    public void The_calls_of_a_message_take_no_memory_before_their_turn()
    {
        byte[] message = Batch(new ClientRequest { Kind = Kind.Query }, 100_000);
        long? atFirstCall = null;
        var node = new ScriptedNode((_, _) => atFirstCall ??= GC.GetAllocatedBytesForCurrentThread());
        long before = GC.GetAllocatedBytesForCurrentThread();

        Receive(node, message);

        Assert.InRange(atFirstCall!.Value - before, 0, 4L * message.Length);
    }

    private static byte[] Batch(ClientRequest call, int times) =>
        new RequestBatch { Requests = { Enumerable.Repeat(call, times) } }.ToByteArray();

    private void Receive(ScriptedNode node, byte[] message)
    {
        var arrivals = new ArrivalBudget(long.MaxValue, TimeProvider.System);
        using var receiver = new CallReceiver(node, _clock, arrivals, _replies, new ClientIdentity("client", false, null), int.MaxValue);
        receiver.OnMessage(new ReadOnlySequence<byte>(message));
    }

    private sealed class SetClock : IClock
    {
        public long MonotonicMs { get; set; }

        public long MonotonicUs => MonotonicMs * 1000;

        public long WallMs => MonotonicMs;
    }
}
