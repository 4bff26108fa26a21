using System.Buffers;
using System.Net.Sockets;
using System.Text;
using Grpc.Core;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Tcp;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Tcp;

/// <summary>The bytes of the TCP transport.</summary>
public sealed class FramingTests
{
    [Fact]
    public void A_frame_is_length_checksum_kind_and_body() => Assert.Equal(
        [3, 0, 0, 0, .. BitConverter.GetBytes(Crc32C.Of([2, 7, 8, 9])), 2, 7, 8, 9], Encode(TcpFrameKind.Message, [7, 8, 9]));

    [Fact]
    public void No_truncated_frame_and_none_with_a_flipped_bit_is_delivered()
    {
        byte[] frame = Encode(TcpFrameKind.Message, Frame.Content(1, 40));
        Assert.True(IsRead(frame));
        for (int bit = 0; bit < frame.Length * 8; bit++)
        {
            byte[] damaged = [.. frame, .. new byte[1000]];
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.Throws<InvalidDataException>(() => IsRead(damaged));
            Assert.False(IsRead(frame[..(bit / 8)]));
        }

        static bool IsRead(byte[] bytes) => TcpProtocol.TryRead(new ReadOnlySequence<byte>(bytes), 1000, out _, out _);
    }

    [Theory]
    [InlineData("/replicatedstate.client.v1.StateMachines/Call", "at most 4195328")]
    [InlineData("/replicatedstate.peer.v1.Peer/Bulk", "at most 4194310")]
    [InlineData("/Replicatedstate.peer.v1.Peer/Bulk", "no stream of that name")]
    [InlineData("no path", "no stream of that name")]
    [InlineData(null, "at most 0")]
    public async Task A_message_is_refused_by_its_announced_length_or_by_its_stream(string? path, string reason)
    {
        await using NodeHost host = await NodeHost.StartAsync(isTcp: true);
        host.Transport.Start(new RecordingReceiver());
        using var client = new TcpClient("127.0.0.1", host.Port);
        byte[] headers = path is null ? [] : Encode(TcpFrameKind.Headers, TcpProtocol.Encode([new("path", path)]).Bytes.ToArray());

        await client.GetStream().WriteAsync((byte[])[.. TcpProtocol.Preface, .. headers, 255, 255, 255, 255, 0, 0, 0, 0, 2]);

        using var answer = new StreamReader(client.GetStream(), Encoding.Latin1);
        Assert.Contains(reason, await answer.ReadToEndAsync().WaitAsync(Wait.Limit), StringComparison.Ordinal);
        Assert.DoesNotContain(host.Log.Lines, static line => line.Level >= Microsoft.Extensions.Logging.LogLevel.Error);
    }

    [Theory]
    [InlineData("/replicatedstate.client.v1.StateMachines/Call")]
    [InlineData("/replicatedstate.peer.v1.Peer/Control")]
    [InlineData("/replicatedstate.peer.v1.Peer/Bulk")]
    public async Task Random_bytes_in_intact_frames_only_end_their_stream_with_a_status(string path)
    {
        await using NodeHost host = await NodeHost.StartAsync(ScriptedNode.Echo(), isTcp: true);
        host.Transport.Start(new RecordingReceiver());
        byte[] headers = Encode(TcpFrameKind.Headers, TcpProtocol.Encode([new("path", path)]).Bytes.ToArray());
        byte[] greeting = Encode(TcpFrameKind.Message, path == ClientProtocol.Call.Path ? [] : [10, 1, 7]);
        byte[] end = Encode(TcpFrameKind.End, [(byte)StatusCode.OK]);
        byte[][] beginnings = [[], headers, [.. headers, .. greeting]];
        var random = new Random(8);
        var ends = new List<StatusCode>();
        for (int round = 0; round < 300; round++)
        {
            byte[] garbage = new byte[random.Next(60)];
            random.NextBytes(garbage);
            var kind = (TcpFrameKind)random.Next((int)TcpFrameKind.Headers, (int)TcpFrameKind.Pong + 1);
            ends.Add(await EndOfAsync(host, [.. TcpProtocol.Preface, .. beginnings[round % 3], .. Encode(kind, garbage), .. end]));
        }

        Assert.Contains(StatusCode.InvalidArgument, ends);
        Assert.DoesNotContain(host.Log.Lines, static line => line.Level >= Microsoft.Extensions.Logging.LogLevel.Error);
        Assert.Equal(StatusCode.OK, await EndOfAsync(host, [.. TcpProtocol.Preface, .. headers, .. greeting, .. end]));
    }

    [Fact]
    public void A_read_that_a_failed_write_has_ended_reports_a_closed_connection() =>
        Assert.Equal("the connection was closed", ConnectionFailure.Reason(new ObjectDisposedException(nameof(NetworkStream))));

    /// <summary>Sends the bytes on a new connection, and returns the status with which the node ends it.</summary>
    private static async Task<StatusCode> EndOfAsync(NodeHost host, byte[] sent)
    {
        using var client = new TcpClient("127.0.0.1", host.Port);
        NetworkStream stream = client.GetStream();
        await stream.WriteAsync(sent);
        client.Client.Shutdown(SocketShutdown.Send);
        using var received = new MemoryStream();
        await stream.CopyToAsync(received).WaitAsync(Wait.Limit);
        for (var rest = new ReadOnlySequence<byte>(received.ToArray()); ;)
        {
            Assert.True(TcpProtocol.TryRead(rest, int.MaxValue, out TcpFrameKind kind, out ReadOnlySequence<byte> body), "No status came.");
            if (kind == TcpFrameKind.End)
                return TcpProtocol.DecodeStatus(body).StatusCode;
            rest = rest.Slice(body.End);
        }
    }

    internal static byte[] Encode(TcpFrameKind kind, byte[] body)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using WireMessage message = WireMessage.Copy(new ReadOnlySequence<byte>(body));
        TcpProtocol.Write(bytes, kind, message);
        return bytes.WrittenSpan.ToArray();
    }
}
