using System.IO.Compression;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using ReplicatedState.Protocol.Peer.V1;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Peers;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Peers;

/// <summary>transport.enable_compression, seen from both ends and by its bytes.</summary>
public sealed class CompressionTests
{
    private static readonly Method<byte[], byte[]> Bulk = new(
        MethodType.DuplexStreaming,
        "replicatedstate.peer.v1.Peer",
        "Bulk",
        Marshallers.Create(bytes => bytes, bytes => bytes),
        Marshallers.Create(bytes => bytes, bytes => bytes));

    [Theory]
    [InlineData(Lane.Control, false)]
    [InlineData(Lane.Bulk, false)]
    [InlineData(Lane.Snapshot, false)]
    [InlineData(Lane.Control, true)]
    [InlineData(Lane.Bulk, true)]
    [InlineData(Lane.Snapshot, true)]
    public async Task Frames_of_all_sizes_arrive_in_order_and_intact_on_every_lane(Lane lane, bool isTcp)
    {
        await using PeerPair pair = await PeerPair.ConnectAsync(options => options.EnableCompression = true, isTcp);

        int[] sizes = [0, 1, 900, 1023, 1024, 5000, 70_000, 256 * 1024, 1_000_000, 4 * 1024 * 1024, 3];
        for (int i = 0; i < sizes.Length; i++)
            Assert.True(pair.Link.TrySend(lane, Frame.Of(Frame.Content(i, sizes[i]))));

        await Wait.UntilAsync(() => pair.Receiver.Frames(lane).Count() == sizes.Length, "all frames arrived");
        Frame.AssertContents(sizes, pair.Receiver.Frames(lane));
        Assert.Empty(pair.Dialler.Disconnects);
    }

    /// <summary>Compressing noise allocates about its size, which shows the thread that did it.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_large_frame_is_not_compressed_on_the_thread_that_sends_it(bool isTcp)
    {
        await using PeerPair pair = await PeerPair.ConnectAsync(options => options.EnableCompression = true, isTcp);
        byte[] noise = new byte[2_000_000];
        new Random(1).NextBytes(noise.AsSpan(200_000)); // it shrinks a little, so every frame is compressed

        for (int sent = 1; sent <= 3; sent++)
        {
            FrameBuffer frame = Frame.Of(noise);
            long before = GC.GetAllocatedBytesForCurrentThread();
            Assert.True(pair.Link.TrySend(Lane.Bulk, frame));
            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, noise.Length / 2);
            await Wait.UntilAsync(() => pair.Receiver.Frames(Lane.Bulk).Count() == sent, "the frame arrived");
        }
    }

    [Fact]
    public void Only_large_compressible_messages_are_deflated()
    {
        using var deflater = new FrameDeflater(level: 6);
        byte[] noise = new byte[100_000];
        new Random(1).NextBytes(noise);

        Assert.True(deflater.Deflate(Message(new byte[500], new byte[500])).IsEmpty);
        Assert.True(deflater.Deflate(Message(noise)).IsEmpty);
        Assert.InRange(deflater.Deflate(Message(new byte[600], new byte[600])).Length, 1, 100);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    [InlineData(4, 3)]
    [InlineData(16, 15)]
    [InlineData(160, 15)]
    [InlineData(170, 5)]
    public void After_messages_that_dont_shrink_up_to_fifteen_are_sent_without_an_attempt(int noisy, int skipped)
    {
        using var deflater = new FrameDeflater(level: 6);
        byte[] noise = new byte[10_000];
        new Random(1).NextBytes(noise);
        for (int i = 0; i < noisy; i++)
            deflater.Deflate(Message(noise));

        bool[] areDeflated = [.. Enumerable.Range(0, 40).Select(_ => !deflater.Deflate(Message(new byte[noise.Length])).IsEmpty)];
        deflater.Deflate(Message(noise));

        Assert.Equal(Enumerable.Range(0, 40).Select(i => i >= skipped), areDeflated);
        Assert.False(deflater.Deflate(Message(new byte[noise.Length])).IsEmpty);
    }

    [Fact]
    public void An_idle_lane_does_not_keep_the_buffer_of_a_large_message()
    {
        using var deflater = new FrameDeflater(level: 1);
        WeakReference buffer = DeflateLarge(deflater);

        GC.Collect();

        Assert.False(buffer.IsAlive);

        [MethodImpl(MethodImplOptions.NoInlining)]
        static WeakReference DeflateLarge(FrameDeflater deflater)
        {
            byte[] halfNoise = new byte[2_000_000];
            new Random(1).NextBytes(halfNoise.AsSpan(1_000_000));
            Assert.True(MemoryMarshal.TryGetArray(deflater.Deflate(Message(halfNoise)), out ArraySegment<byte> bytes));
            return new WeakReference(bytes.Array);
        }
    }

    [Fact]
    public void The_compression_level_is_that_of_zlib()
    {
        byte[] text = Frame.Content(1, 200_000);
        using var none = new FrameDeflater(0);
        using var fastest = new FrameDeflater(1);
        using var smallest = new FrameDeflater(9);

        Assert.True(none.Deflate(Message(text)).IsEmpty);
        Assert.True(fastest.Deflate(Message(text)).Length > smallest.Deflate(Message(text)).Length);
    }

    [Fact]
    public void Level_0_costs_no_more_than_no_compression() => Assert.Null(
        new Grpc.GrpcTransportOptions { EnableCompression = true, CompressionLevel = 0 }.ToSettings(TimeProvider.System).CompressionLevel);

    [Fact]
    public async Task Messages_of_the_protobuf_library_and_standard_deflate_are_understood()
    {
        byte[] frames = new Frames { Data = { ByteString.CopyFromUtf8("one"), ByteString.CopyFrom(new byte[2000]) } }.ToByteArray();

        (RecordingReceiver receiver, StatusCode status, _) = await SendAsync(
            new Frames { InflatedSize = (uint)frames.Length, Deflated = ByteString.CopyFrom(Deflated(frames)) });

        Assert.Equal(StatusCode.OK, status);
        Assert.Equal([[.. "one"u8], new byte[2000]], receiver.Streams.Single().Frames);
    }

    [Fact]
    public async Task A_wrong_or_too_large_inflated_size_is_refused()
    {
        byte[] bomb = new byte[50_000_000];
        byte[] frames = new Frames { Data = { ByteString.CopyFrom(new byte[2000]) } }.ToByteArray();

        Assert.Contains(
            "has more",
            await RefusalOf(new Frames { InflatedSize = 100, Deflated = ByteString.CopyFrom(Deflated(bomb)) }),
            StringComparison.Ordinal);
        Assert.Contains(
            "at most 4194310",
            await RefusalOf(new Frames { InflatedSize = (uint)bomb.Length, Deflated = ByteString.CopyFrom(Deflated(bomb)) }),
            StringComparison.Ordinal);
        Assert.Contains(
            $"has {frames.Length}",
            await RefusalOf(new Frames { InflatedSize = 3000, Deflated = ByteString.CopyFrom(Deflated(frames)) }),
            StringComparison.Ordinal);
        Assert.Contains(
            "has more", await RefusalOf(new Frames { Deflated = ByteString.CopyFrom(Deflated(frames)) }), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Invalid_nested_and_greeting_deflate_content_is_refused()
    {
        byte[] inner = new Frames
        {
            InflatedSize = 5,
            Deflated = ByteString.CopyFrom(Deflated(new Frames { Data = { ByteString.CopyFromUtf8("abc") } }.ToByteArray()))
        }.ToByteArray();

        Assert.Contains(
            "can't be decompressed",
            await RefusalOf(new Frames { InflatedSize = 9, Deflated = ByteString.CopyFrom(255, 255, 255, 255) }),
            StringComparison.Ordinal);
        Assert.Contains(
            "whole frames only",
            await RefusalOf(new Frames { InflatedSize = (uint)inner.Length, Deflated = ByteString.CopyFrom(Deflated(inner)) }),
            StringComparison.Ordinal);
        (_, StatusCode status, string detail) = await SendAsync(
            new Frames { InflatedSize = (uint)inner.Length, Deflated = ByteString.CopyFrom(Deflated(inner)) }, greets: false);
        Assert.Equal((StatusCode.InvalidArgument, "A greeting must not be compressed."), (status, detail));
    }

    private static async Task<string> RefusalOf(Frames message)
    {
        (_, StatusCode status, string detail) = await SendAsync(message);
        Assert.Equal(StatusCode.InvalidArgument, status);
        return detail;
    }

    private static async Task<(RecordingReceiver Receiver, StatusCode Status, string Detail)> SendAsync(Frames message, bool greets = true)
    {
        var receiver = new RecordingReceiver();
        await using NodeHost host = await NodeHost.StartAsync();
        host.Transport.Start(receiver);
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");
        using AsyncDuplexStreamingCall<byte[], byte[]> call = channel.CreateCallInvoker().AsyncDuplexStreamingCall(Bulk, null, default);
        try
        {
            if (greets)
            {
                await call.RequestStream.WriteAsync(new Frames { Data = { ByteString.CopyFromUtf8("hello") } }.ToByteArray());
                Assert.True(await call.ResponseStream.MoveNext(default));
            }

            await call.RequestStream.WriteAsync(message.ToByteArray());
            await call.RequestStream.CompleteAsync();
            while (await call.ResponseStream.MoveNext(default))
            {
            }
        }
        catch (RpcException e)
        {
            return (receiver, e.StatusCode, e.Status.Detail);
        }

        return (receiver, StatusCode.OK, "");
    }

    private static FramesMessage Message(params byte[][] frames)
    {
        var message = new FramesMessage();
        foreach (byte[] frame in frames)
            message.Add(Frame.Of(frame));
        return message;
    }

    private static byte[] Deflated(byte[] bytes)
    {
        var output = new MemoryStream();
        using (var deflate = new DeflateStream(output, CompressionLevel.Optimal, leaveOpen: true))
            deflate.Write(bytes);
        return output.ToArray();
    }
}
