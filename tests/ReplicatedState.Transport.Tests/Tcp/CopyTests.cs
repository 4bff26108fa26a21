using System.Buffers;
using System.IO.Pipelines;
using ReplicatedState.Client;
using ReplicatedState.Client.Tcp;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Peers;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Tcp;

/// <summary>The socket gets a message in one write, from the memory in which it was encoded.</summary>
public sealed class CopyTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(200)]
    [InlineData(3_000_000)]
    public async Task A_frame_for_a_peer_is_not_copied(int bytes)
    {
        FrameBuffer frame = Frame.Of(Frame.Content(1, bytes));
        var message = new FramesMessage();
        message.Add(frame);

        await AssertSentInPlaceAsync(message, frame.Written);
        message.Clear();
    }

    [Fact]
    public async Task A_batch_of_calls_or_replies_is_not_copied()
    {
        using WireMessage message = WireMessage.Copy(new ReadOnlySequence<byte>(Frame.Content(1, 5000)));

        await AssertSentInPlaceAsync(message, message.Memory);
    }

    private static async Task AssertSentInPlaceAsync(IOutgoingMessage message, ReadOnlyMemory<byte> content)
    {
        var copied = new ArrayBufferWriter<byte>();
        TcpProtocol.Write(copied, TcpFrameKind.Message, message);
        await using var socket = new RecordingStream();
        using var stream = new SendingEnd(socket);

        await stream.WriteAsync(message);

        ReadOnlyMemory<byte> sent = Assert.Single(socket.Writes);
        Assert.True(sent.Span.SequenceEqual(copied.WrittenSpan));
        Assert.True(sent[^content.Length..].Span == content.Span);
    }

    private sealed class SendingEnd(Stream socket)
        : TcpMessageStream(new Pipe().Reader, PipeWriter.Create(socket), new ReplicatedStateClientOptions().Connections)
    {
        protected override void Abort()
        {
        }
    }

    private sealed class RecordingStream : MemoryStream
    {
        public List<ReadOnlyMemory<byte>> Writes { get; } = [];

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Writes.Add(buffer);
            return ValueTask.CompletedTask;
        }
    }
}
