using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using ReplicatedState.Client;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Tcp;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Tcp;

/// <summary>Which threads read the connections of a node that speaks TCP, and how those connections end.</summary>
public sealed class TcpPortTests
{
    [Theory]
    [InlineData(Lane.Control, false)]
    [InlineData(Lane.Bulk, false)]
    [InlineData(Lane.Snapshot, true)]
    public async Task Heartbeats_and_entries_arrive_outside_the_thread_pool(Lane lane, bool isOnPool)
    {
        await using PeerPair pair = await PeerPair.ConnectAsync(isTcp: true);
        var threads = new ConcurrentQueue<Thread>();
        pair.Receiver.OnFrame = _ => threads.Enqueue(Thread.CurrentThread);

        // A frame that is there before the reader waits for it is read by the thread that is running.
        await Wait.UntilAsync(
            () => pair.Link.TrySend(lane, Frame.Of([7])) && threads.Any(thread => (thread.Name != "tcp reader") == isOnPool),
            "a frame arrives on the expected thread");
    }

    [Theory]
    [InlineData(Lane.Control, false, "tcp reader")]
    [InlineData(Lane.Bulk, false, "tcp reader")]
    [InlineData(Lane.Bulk, true, "tcp reader")]
    [InlineData(Lane.Control, true, "woken")]
    public async Task A_reader_runs_the_actor_that_it_wakes_unless_heartbeats_would_wait_for_the_disk(Lane lane, bool blocks, string thread)
    {
        await using PeerPair pair = await PeerPair.ConnectAsync(isTcp: true);
        using var scheduler = new ThreadedScheduler(new SystemClock());
        var actor = new WokenActor(blocks);
        IWakeHandle shard = scheduler.Add(new WokenActor(blocks: false, next: scheduler.Add(actor)));
        pair.Receiver.OnFrame = _ => shard.Wake();

        await Wait.UntilAsync(
            () => pair.Link.TrySend(lane, Frame.Of([7])) && actor.Threads.Count(name => name == thread) >= 5, $"'{thread}' runs the actor");

        Assert.True(thread == "tcp reader" || actor.Threads.All(name => name == thread));
    }

    [Fact]
    public async Task A_client_keeps_no_thread()
    {
        var onPool = new ConcurrentQueue<bool>();
        var node = new ScriptedNode((_, request) =>
        {
            onPool.Enqueue(Thread.CurrentThread.IsThreadPoolThread);
            ScriptedNode.Answer(request);
        });
        await using NodeHost host = await NodeHost.StartAsync(node, isTcp: true);
        await using var client = new ReplicatedStateClient(new() { Endpoints = { host.Address } });

        using var patience = new CancellationTokenSource(Wait.Limit);
        while (!onPool.Contains(true))
            (await client.Machine().QueryAsync(Call.Of([7]), default, patience.Token)).Dispose();
    }

    [Fact]
    public async Task Connections_beyond_the_limit_of_threads_are_read_by_the_pool_until_a_thread_is_free()
    {
        await using IConnectionListener port = await ListenAsync();
        var open = new List<Pair>();
        for (int i = 0; i <= TcpPort.ReadingThreadsMax; i++)
            open.Add(await Pair.ConnectAsync(port));

        Assert.False(await open[^2].IsReadOnPoolAsync());
        Assert.True(await open[^1].IsReadOnPoolAsync());
        foreach (Pair pair in open)
            await pair.DisposeAsync();

        using var patience = new CancellationTokenSource(Wait.Limit);
        for (bool isOnPool = true; isOnPool; patience.Token.ThrowIfCancellationRequested())
        {
            await using Pair later = await Pair.ConnectAsync(port);
            isOnPool = await later.IsReadOnPoolAsync();
        }
    }

    [Fact]
    public async Task An_idle_connection_on_the_pool_holds_no_buffer()
    {
        // More connections than other tests have left buffers in the shared pool.
        const int Count = 300;
        await using IConnectionListener port = await ListenAsync();
        var open = new List<Pair>();
        long bytes = 0;
        while (open.Count < Count)
        {
            open.Add(await Pair.ConnectAsync(port));
            open[^1].Accepted.Features.Get<TcpPortConnection>()!.ReadOnPool();
            long before = GC.GetAllocatedBytesForCurrentThread();
            _ = open[^1].Accepted.Transport.Input.ReadAsync().AsTask();
            bytes += GC.GetAllocatedBytesForCurrentThread() - before;
        }

        foreach (Pair pair in open)
            await pair.DisposeAsync();
        Assert.InRange(bytes / Count, 0, 4096);
    }

    [Fact]
    public async Task A_cancelled_read_ends_and_the_next_one_gets_the_bytes()
    {
        await using IConnectionListener port = await ListenAsync();
        await using Pair pair = await Pair.ConnectAsync(port);
        using var cancellation = new CancellationTokenSource();
        Task read = pair.Accepted.Transport.Input.ReadAsync(cancellation.Token).AsTask();

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => read.WaitAsync(Wait.Limit));
        await pair.Dialled.SendAsync(new byte[] { 7 });
        Assert.Equal(7, (await pair.Accepted.Transport.Input.ReadAsync().AsTask().WaitAsync(Wait.Limit)).Buffer.FirstSpan[0]);
    }

    [Fact]
    public async Task An_abort_ends_the_read_and_delivers_what_was_written_before()
    {
        await using IConnectionListener port = await ListenAsync();
        await using Pair pair = await Pair.ConnectAsync(port);
        Task<ReadResult> read = pair.Accepted.Transport.Input.ReadAsync().AsTask();
        await pair.Accepted.Transport.Output.WriteAsync(new byte[] { 7 });

        pair.Accepted.Abort();
        await pair.Accepted.Transport.Output.WriteAsync(new byte[] { 8 });

        Exception? failure = await Record.ExceptionAsync(() => read.WaitAsync(Wait.Limit));
        Assert.True(failure is null ? (await read).IsCompleted : failure is IOException, failure?.ToString());
        await Assert.ThrowsAsync<IOException>(async () => await pair.Accepted.Transport.Input.ReadAsync());
        Assert.True(pair.Accepted.ConnectionClosed.IsCancellationRequested);
        using var received = new MemoryStream();
        await using var dialled = new NetworkStream(pair.Dialled);
        await dialled.CopyToAsync(received).WaitAsync(Wait.Limit);
        Assert.Equal([7], received.ToArray());
    }

    [Theory]
    [InlineData("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\u0004\0\0\0\0\0")]
    [InlineData("GET / HTTP/1.1\r\nHost: probe\r\n\r\n")]
    [InlineData("PRI * HTT")]
    public async Task Callers_over_HTTP_that_leave_early_cause_no_error_in_the_log(string sent)
    {
        const int Callers = 50;
        int ended = 0;
        await using NodeHost host = await NodeHost.StartAsync(isTcp: true, listen: endpoint => endpoint.Use(next => async connection =>
        {
            await next(connection);
            Interlocked.Increment(ref ended);
        }));
        for (int i = 0; i < Callers; i++)
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(IPAddress.Loopback, host.Port);
            await socket.SendAsync(Encoding.ASCII.GetBytes(sent));
        }

        await Wait.UntilAsync(() => Volatile.Read(ref ended) == Callers, "all connections have ended");
        Assert.DoesNotContain(host.Log.Lines, static line => line.Level >= LogLevel.Error);
    }

    [Fact]
    public async Task A_port_that_is_taken_is_reported_as_Kestrel_reports_it()
    {
        await using IConnectionListener port = await ListenAsync();

        await Assert.ThrowsAsync<AddressInUseException>(async () => await new TcpPort().BindAsync(port.EndPoint));
    }

    private static ValueTask<IConnectionListener> ListenAsync() => new TcpPort().BindAsync(new IPEndPoint(IPAddress.Loopback, 0));

    private sealed class WokenActor(bool blocks, IWakeHandle? next = null) : IHandoffActor
    {
        public ConcurrentQueue<string?> Threads { get; } = new();

        public string Name => "woken";

        public bool AllowsHandoff => true;

        public bool Blocks => blocks;

        public bool RunOnce()
        {
            Threads.Enqueue(Thread.CurrentThread.Name);
            next?.Wake();
            return false;
        }
    }

    private sealed record Pair(Socket Dialled, ConnectionContext Accepted) : IAsyncDisposable
    {
        public static async Task<Pair> ConnectAsync(IConnectionListener port)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(port.EndPoint);
            return new Pair(socket, (await port.AcceptAsync())!);
        }

        public async Task<bool> IsReadOnPoolAsync()
        {
            Task<bool> isOnPool = ReadAsync();
            await Dialled.SendAsync(new byte[] { 7 });
            return await isOnPool.WaitAsync(Wait.Limit);

            async Task<bool> ReadAsync()
            {
                await Accepted.Transport.Input.ReadAsync().ConfigureAwait(false);
                return Thread.CurrentThread.IsThreadPoolThread;
            }
        }

        public ValueTask DisposeAsync()
        {
            Dialled.Dispose();
            return Accepted.DisposeAsync();
        }
    }
}
