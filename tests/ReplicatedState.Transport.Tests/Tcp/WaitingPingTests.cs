using System.Buffers;
using System.IO.Pipelines;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client.Tcp;
using ReplicatedState.Client.Wire;
using static ReplicatedState.Transport.Tests.Tcp.FramingTests;

namespace ReplicatedState.Transport.Tests.Tcp;

public sealed class WaitingPingTests
{
    [Fact]
    public async Task A_ping_that_meets_a_write_follows_it_without_the_thread_pool()
    {
        var time = new FakeTimeProvider();
        var narrow = new PipeOptions(
            readerScheduler: PipeScheduler.Inline, writerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 50,
            resumeWriterThreshold: 1, useSynchronizationContext: false);
        Pipe there = new(narrow), back = new(narrow);
        using var near = new PipeEnd(back, there, new() { TimeProvider = time });
        await back.Writer.WriteAsync(Encode(TcpFrameKind.Headers, []));
        await near.ReadHeadersAsync(default);
        _ = StreamDrain.RunAsync(near, default);
        using WireMessage message = WireMessage.Copy(new ReadOnlySequence<byte>(new byte[100]));
        Task writing = near.WriteAsync(message).AsTask();
        for (int second = 0; second < 3; second++)
            time.Advance(TimeSpan.FromSeconds(1));

        // Without a synchronization context, the write continues on the thread that makes room for it.
        (int Flushes, int Thread) after = await Task.Run(() =>
        {
            Assert.Equal(TcpFrameKind.Message, Take());
            return (near.Flushes, Environment.CurrentManagedThreadId);
        });

        await writing;
        Assert.Equal((2, near.FlushingThread), after);
        Assert.Equal(TcpFrameKind.Ping, Take());

        TcpFrameKind Take()
        {
            Assert.True(there.Reader.TryRead(out ReadResult read));
            Assert.True(TcpProtocol.TryRead(read.Buffer, 100, out TcpFrameKind kind, out ReadOnlySequence<byte> body));
            there.Reader.AdvanceTo(body.End);
            return kind;
        }
    }
}
