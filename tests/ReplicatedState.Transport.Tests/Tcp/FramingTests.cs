using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Grpc.Core;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Tcp;
using ReplicatedState.Client.Wire;
using ReplicatedState.Protocol.Client.V1;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Tcp;

/// <summary>The bytes of the TCP transport, and its pings.</summary>
public sealed class FramingTests
{
    private static readonly PipeOptions Inline = new(readerScheduler: PipeScheduler.Inline, useSynchronizationContext: false);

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

    [Theory]
    [InlineData(true, true, false)]
    [InlineData(true, false, true)]
    [InlineData(false, false, false)]
    public async Task Keep_alive_closes_only_a_connection_whose_pings_stay_unanswered(bool keepAlive, bool isAnswered, bool isClosed)
    {
        var time = new FakeTimeProvider();
        Pipe there = new(Inline), back = new(Inline);
        using var near = new PipeEnd(back, there, new() { KeepAlive = keepAlive, TimeProvider = time });
        using var far = new PipeEnd(there, back, new() { KeepAlive = false });
        await back.Writer.WriteAsync(Encode(TcpFrameKind.Headers, []));
        await near.ReadHeadersAsync(default);
        Task reading = StreamDrain.RunAsync(near, default);
        if (isAnswered)
            _ = StreamDrain.RunAsync(far, default);

        Pass(seconds: 5);
        Assert.False(near.IsAborted);
        Pass(seconds: 2);

        Assert.Equal(isClosed, near.IsAborted);
        if (isClosed)
            Assert.Equal("the node didn't answer in time", ConnectionFailure.Reason(await Assert.ThrowsAsync<IOException>(() => reading)));

        void Pass(int seconds)
        {
            for (int step = 0; step < seconds * 10; step++)
                time.Advance(TimeSpan.FromMilliseconds(100));
        }
    }

    [Fact]
    public async Task An_end_that_always_writes_still_pings_one_that_only_answers()
    {
        var time = new FakeTimeProvider();
        var narrow = new PipeOptions(
            readerScheduler: PipeScheduler.Inline, writerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 50,
            resumeWriterThreshold: 1, useSynchronizationContext: false);
        Pipe there = new(narrow), back = new(Inline);
        using var near = new PipeEnd(back, there, new() { TimeProvider = time });
        await back.Writer.WriteAsync(Encode(TcpFrameKind.Headers, []));
        await near.ReadHeadersAsync(default);
        _ = StreamDrain.RunAsync(near, default);
        using WireMessage message = WireMessage.Copy(new ReadOnlySequence<byte>(new byte[100]));

        // Each message takes a second, so every check finds a write under way.
        for (int second = 0; second < 20; second++)
        {
            Task writing = near.WriteAsync(message).AsTask();
            time.Advance(TimeSpan.FromSeconds(1));
            for (TcpFrameKind kind = default; kind != TcpFrameKind.Message;)
            {
                ReadResult read = await there.Reader.ReadAsync().AsTask().WaitAsync(Wait.Limit);
                Assert.True(TcpProtocol.TryRead(read.Buffer, 100, out kind, out ReadOnlySequence<byte> body));
                there.Reader.AdvanceTo(body.End);
                if (kind == TcpFrameKind.Ping)
                    await back.Writer.WriteAsync(Encode(TcpFrameKind.Pong, []));
            }

            await writing.WaitAsync(Wait.Limit);
            Assert.False(near.IsAborted);
        }
    }

    [Fact]
    public async Task Checks_that_a_starved_pool_runs_in_a_row_close_no_connection()
    {
        var time = new FakeTimeProvider();
        Pipe there = new(Inline), back = new(Inline);
        using var near = new PipeEnd(back, there, new() { TimeProvider = time });
        await back.Writer.WriteAsync(Encode(TcpFrameKind.Headers, []));
        await near.ReadHeadersAsync(default);
        _ = StreamDrain.RunAsync(near, default);

        time.Advance(TimeSpan.FromSeconds(30));

        Assert.False(near.IsAborted);
    }

    [Fact]
    public async Task A_connection_whose_bytes_wait_for_a_starved_pool_is_closed_only_after_they_were_read()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var sender = new TcpClient("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        using Socket socket = await listener.AcceptSocketAsync();
        await sender.Client.SendAsync(Encode(TcpFrameKind.Pong, []));
        await Wait.UntilAsync(() => socket.Available > 0, "the pong has arrived");
        var time = new FakeTimeProvider();
        Pipe there = new(Inline), back = new(Inline);
        using var near = new PipeEnd(back, there, new() { TimeProvider = time }, socket);
        await back.Writer.WriteAsync(Encode(TcpFrameKind.Headers, []));
        await near.ReadHeadersAsync(default);
        _ = StreamDrain.RunAsync(near, default);

        Assert.False(IsAbortedAfter(seconds: 30));
        await socket.ReceiveAsync(new byte[100]);
        Assert.True(IsAbortedAfter(seconds: 7));

        bool IsAbortedAfter(int seconds)
        {
            for (int second = 0; second < seconds; second++)
                time.Advance(TimeSpan.FromSeconds(1));
            return near.IsAborted;
        }
    }

    [Fact]
    public async Task A_ping_after_the_last_call_is_answered_while_its_reply_is_due()
    {
        var node = new ScriptedNode(static (node, request) => node.Kept.Enqueue(request));
        await using NodeHost host = await NodeHost.StartAsync(node, static options => options.KeepAlive = false, isTcp: true);
        using var client = new TcpClient("127.0.0.1", host.Port);
        await client.GetStream().WriteAsync(LastCall());
        PipeReader input = PipeReader.Create(client.GetStream());
        await SkipFrameAsync(TcpFrameKind.Headers);

        await client.GetStream().WriteAsync(Encode(TcpFrameKind.Ping, []));

        await SkipFrameAsync(TcpFrameKind.Pong);
        ScriptedNode.Answer(node.Kept.Single());
        await SkipFrameAsync(TcpFrameKind.Message);
        await SkipFrameAsync(TcpFrameKind.End);

        async Task SkipFrameAsync(TcpFrameKind expected)
        {
            while (true)
            {
                ReadResult read = await input.ReadAsync().AsTask().WaitAsync(Wait.Limit);
                if (TcpProtocol.TryRead(read.Buffer, int.MaxValue, out TcpFrameKind kind, out ReadOnlySequence<byte> body))
                {
                    Assert.Equal(expected, kind);
                    input.AdvanceTo(body.End);
                    return;
                }

                Assert.False(read.IsCompleted);
                input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            }
        }
    }

    /// <summary>Closing a socket with unread bytes resets the connection, and drops what it hasn't sent yet.</summary>
    [Fact]
    public async Task A_ping_after_the_last_call_does_not_cost_a_slow_client_its_last_reply()
    {
        var node = new ScriptedNode(static (node, request) => node.Kept.Enqueue(request));
        await using NodeHost host = await NodeHost.StartAsync(node, isTcp: true);
        using var client = new TcpClient { ReceiveBufferSize = 2048 };
        await client.ConnectAsync("127.0.0.1", host.Port);
        NetworkStream stream = client.GetStream();
        await stream.WriteAsync(LastCall());
        await Wait.UntilAsync(() => !node.Kept.IsEmpty, "the node has the call");
        await stream.WriteAsync(Encode(TcpFrameKind.Ping, []));

        ScriptedNode.Answer(node.Kept.Single(), body: new byte[12_000]);
        await Task.Delay(200); // the node's socket takes the reply, and the node ends the stream
        client.Client.Shutdown(SocketShutdown.Send);
        using var received = new MemoryStream();
        await stream.CopyToAsync(received).WaitAsync(Wait.Limit);

        Assert.InRange(received.Length, 12_000, 13_000);
    }

    [Fact]
    public async Task A_ping_to_a_stopping_node_does_not_cost_a_slow_client_its_last_reply()
    {
        var node = new ScriptedNode(static (node, request) => node.Kept.Enqueue(request));
        await using NodeHost host = await NodeHost.StartAsync(node, time: new FakeTimeProvider(), isTcp: true);
        using var client = new TcpClient { ReceiveBufferSize = 2048 };
        await client.ConnectAsync("127.0.0.1", host.Port);
        await client.GetStream().WriteAsync(LastCall());
        await Wait.UntilAsync(() => !node.Kept.IsEmpty, "the node has the call");
        ScriptedNode.Answer(node.Kept.Single(), body: new byte[12_000]);

        host.Transport.Dispose();
        await Task.Delay(200); // the node's socket takes the reply, and the node ends the stream
        await client.GetStream().WriteAsync(Encode(TcpFrameKind.Ping, []));

        await client.GetStream().ReadExactlyAsync(new byte[12_000]).AsTask().WaitAsync(Wait.Limit);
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

    /// <summary>A client's stream with one query and its end.</summary>
    private static byte[] LastCall()
    {
        var calls = new RequestBatch { Requests = { new Protocol.Client.V1.ClientRequest { Id = 1, Kind = Kind.Query } } };
        return
        [
            .. TcpProtocol.Preface,
            .. Encode(TcpFrameKind.Headers, TcpProtocol.Encode([new("path", ClientProtocol.Call.Path)]).Bytes.ToArray()),
            .. Encode(TcpFrameKind.Message, Google.Protobuf.MessageExtensions.ToByteArray(calls)),
            .. Encode(TcpFrameKind.End, TcpProtocol.Encode(global::Grpc.Core.Status.DefaultSuccess).Bytes.ToArray()),
        ];
    }

    private static byte[] Encode(TcpFrameKind kind, byte[] body)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using WireMessage message = WireMessage.Copy(new ReadOnlySequence<byte>(body));
        TcpProtocol.Write(bytes, kind, message);
        return bytes.WrittenSpan.ToArray();
    }

    private sealed class PipeEnd(Pipe input, Pipe output, ReplicatedStateClientOptions options, Socket? socket = null)
        : TcpMessageStream(input.Reader, output.Writer, options.Connections)
    {
        public bool IsAborted { get; private set; }

        protected override Socket? Socket => socket;

        protected override void Abort()
        {
            IsAborted = true;
            input.Writer.Complete();
        }
    }
}
