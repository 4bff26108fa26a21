using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Tcp;
using ReplicatedState.Client.Wire;
using ReplicatedState.Protocol.Client.V1;
using ReplicatedState.Transport.Tests.Hosts;
using static ReplicatedState.Transport.Tests.Tcp.FramingTests;

namespace ReplicatedState.Transport.Tests.Tcp;

/// <summary>The pings of the TCP transport.</summary>
public sealed class PingTests
{
    private static readonly PipeOptions Inline = new(readerScheduler: PipeScheduler.Inline, useSynchronizationContext: false);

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

    [Theory]
    [InlineData(60_000, 10_000, 71_000)]
    [InlineData(2500, 1000, 5000)]
    [InlineData(1, 4000, 4200)]
    [InlineData(0.1, 4000, 4200)]
    public async Task A_silent_connection_is_closed_after_the_interval_and_the_timeout(double intervalMs, int timeoutMs, int closedMs)
    {
        var time = new FakeTimeProvider();
        Pipe there = new(Inline), back = new(Inline);
        using var near = new PipeEnd(back, there, new()
        {
            KeepAliveInterval = TimeSpan.FromMilliseconds(intervalMs),
            KeepAliveTimeout = TimeSpan.FromMilliseconds(timeoutMs),
            TimeProvider = time,
        });
        await back.Writer.WriteAsync(Encode(TcpFrameKind.Headers, []));
        await near.ReadHeadersAsync(default);
        _ = StreamDrain.RunAsync(near, default);

        int passedMs = 0;
        for (; !near.IsAborted && passedMs < 200_000; passedMs += 100)
            time.Advance(TimeSpan.FromMilliseconds(100));

        Assert.Equal(closedMs, passedMs);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_end_that_rarely_pings_shows_that_it_lives_while_a_long_message_arrives_and_is_silent_afterwards(bool keepAlive)
    {
        var time = new FakeTimeProvider();
        Pipe there = new(Inline), back = new(Inline);
        using var near =
            new PipeEnd(back, there, new() { KeepAlive = keepAlive, KeepAliveInterval = TimeSpan.FromMinutes(1), TimeProvider = time });
        await back.Writer.WriteAsync(Encode(TcpFrameKind.Headers, []));
        await near.ReadHeadersAsync(default);
        near.ReceivedBytesMax = 100;
        _ = StreamDrain.RunAsync(near, default);

        foreach (byte[] part in Encode(TcpFrameKind.Message, new byte[91]).Chunk(10))
        {
            await back.Writer.WriteAsync(part);
            Assert.True(WritesWithin(seconds: 1));
        }

        Assert.False(WritesWithin(seconds: 30));

        bool WritesWithin(int seconds)
        {
            for (int second = 0; second < seconds; second++)
                time.Advance(TimeSpan.FromSeconds(1));
            if (!there.Reader.TryRead(out ReadResult read))
                return false;
            there.Reader.AdvanceTo(read.Buffer.End);
            return true;
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Two_ends_without_keep_alive_fall_silent_after_a_message_whatever_the_delay_of_the_link(int delaySeconds)
    {
        var time = new FakeTimeProvider();
        Pipe nearIn = new(Inline), nearOut = new(Inline), farIn = new(Inline), farOut = new(Inline);
        var options = new ReplicatedStateClientOptions { KeepAlive = false, TimeProvider = time };
        using PipeEnd near = new(nearIn, nearOut, options), far = new(farIn, farOut, options);
        foreach ((PipeEnd end, Pipe input) in new[] { (near, nearIn), (far, farIn) })
        {
            await input.Writer.WriteAsync(Encode(TcpFrameKind.Headers, []));
            await end.ReadHeadersAsync(default);
            _ = StreamDrain.RunAsync(end, default);
            await input.Writer.WriteAsync(Encode(TcpFrameKind.Message, []));
        }

        var link = new Queue<(byte[] There, byte[] Back)>(Enumerable.Repeat<(byte[], byte[])>(([], []), delaySeconds));
        for (int second = 0; second < 30; second++)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            link.Enqueue((Sent(nearOut), Sent(farOut)));
            (byte[] there, byte[] back) = link.Dequeue();
            await farIn.Writer.WriteAsync(there);
            await nearIn.Writer.WriteAsync(back);
        }

        Assert.Equal((1, 1), (near.Flushes, far.Flushes));

        static byte[] Sent(Pipe output)
        {
            if (!output.Reader.TryRead(out ReadResult read))
                return [];
            byte[] bytes = read.Buffer.ToArray();
            output.Reader.AdvanceTo(read.Buffer.End);
            return bytes;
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
        await using NodeHost host = await NodeHost.StartAsync(node, time: new FakeTimeProvider(), isTcp: true);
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
    public async Task A_client_that_shows_that_it_reads_gets_its_last_reply_after_the_timeout()
    {
        await using NodeHost host = await NodeHost.StartAsync(
            new ScriptedNode(static (_, request) => ScriptedNode.Answer(request, body: new byte[12_000])),
            static options => options.Timeout = TimeSpan.FromSeconds(3),
            isTcp: true);
        using var client = new TcpClient { ReceiveBufferSize = 2048 };
        await client.ConnectAsync("127.0.0.1", host.Port);
        NetworkStream stream = client.GetStream();
        await stream.WriteAsync(LastCall());

        for (int pongs = 0; pongs < 40; pongs++)
        {
            await Task.Delay(100);
            await stream.WriteAsync(Encode(TcpFrameKind.Pong, []));
        }

        // The node closes the connection once the client is silent.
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
}
