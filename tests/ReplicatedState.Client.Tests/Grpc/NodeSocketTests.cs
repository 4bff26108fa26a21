using System.Net;
using System.Net.Sockets;
using ReplicatedState.Client.Connections;

namespace ReplicatedState.Client.Tests.Grpc;

/// <summary>Hosts with several addresses, of which some don't answer.</summary>
public sealed class NodeSocketTests : IDisposable
{
    private readonly List<Socket> _sockets = [];
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromSeconds(30));

    [Fact]
    public async Task An_unresponsive_address_does_not_delay_the_next_one()
    {
        IPEndPoint silent = await SilentAsync();
        IPEndPoint live = Listening(backlog: 10);
        using Socket socket = await NodeSocket.ConnectAsync([silent, live], _limit.Token);
        Assert.Equal(live, socket.RemoteEndPoint);
    }

    [Fact]
    public async Task After_a_refused_connection_the_next_address_is_tried()
    {
        IPEndPoint live = Listening(backlog: 10);
        using Socket socket = await NodeSocket.ConnectAsync([Refusing(), live], _limit.Token);
        Assert.Equal(live, socket.RemoteEndPoint);
    }

    [Fact]
    public async Task If_all_addresses_refuse_the_first_error_is_reported()
    {
        SocketException refusal =
            await Assert.ThrowsAsync<SocketException>(() => NodeSocket.ConnectAsync([Refusing(), Refusing()], _limit.Token));
        Assert.Equal(SocketError.ConnectionRefused, refusal.SocketErrorCode);
    }

    [Fact]
    public async Task Refusals_of_further_addresses_are_not_reported_as_unobserved()
    {
        int unobserved = 0;
        TaskScheduler.UnobservedTaskException += Count;
        try
        {
            for (int dial = 0; dial < 10; dial++)
                await Assert.ThrowsAsync<SocketException>(() => NodeSocket.ConnectAsync([Refusing(), Refusing()], _limit.Token));
            GC.Collect();
            GC.WaitForPendingFinalizers();
        }
        finally
        {
            TaskScheduler.UnobservedTaskException -= Count;
        }

        Assert.Equal(0, unobserved);

        void Count(object? sender, UnobservedTaskExceptionEventArgs e) =>
            unobserved += e.Exception.ToString().Contains("NodeSocket.OpenAsync", StringComparison.Ordinal) ? 1 : 0;
    }

    [Fact]
    public async Task The_timeout_ends_all_attempts()
    {
        using var time = new CancellationTokenSource(TimeSpan.FromMilliseconds(300));
        IPEndPoint silent = await SilentAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => NodeSocket.ConnectAsync([silent], time.Token));
    }

    public void Dispose()
    {
        foreach (Socket socket in _sockets)
            socket.Dispose();
        _limit.Dispose();
    }

    private Socket Bound()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        _sockets.Add(socket);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return socket;
    }

    private IPEndPoint Listening(int backlog)
    {
        Socket socket = Bound();
        socket.Listen(backlog);
        return (IPEndPoint)socket.LocalEndPoint!;
    }

    /// <summary>An address that is bound but not listening.</summary>
    private IPEndPoint Refusing() => (IPEndPoint)Bound().LocalEndPoint!;

    /// <summary>An address whose accept queue is full, so that connections neither succeed nor fail.</summary>
    private async Task<IPEndPoint> SilentAsync()
    {
        IPEndPoint address = Listening(backlog: 0);
        for (bool isFirst = true; ; isFirst = false)
        {
            var caller = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            _sockets.Add(caller);
            using var moment = CancellationTokenSource.CreateLinkedTokenSource(_limit.Token);
            if (!isFirst) // the first connection always fits, however long it takes
                moment.CancelAfter(200);
            try
            {
                await caller.ConnectAsync(address, moment.Token);
            }
            catch (OperationCanceledException) when (!_limit.IsCancellationRequested)
            {
                return address;
            }
        }
    }
}
