using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests;

public sealed class SilenceWatchTests
{
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(5);
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task A_connection_stays_open_while_bytes_arrive_and_is_closed_when_they_stop()
    {
        var connection = new MemoryStream(new byte[1000]);
        await using var watch = new SilenceWatch(connection, socket: null, SilenceMax, _time);
        for (int i = 0; i < 5; i++)
        {
            await watch.ReadExactlyAsync(new byte[20]);
            Pass(seconds: 5);
        }

        Assert.True(connection.CanRead);
        Pass(seconds: 1);
        IOException failure = await Assert.ThrowsAsync<IOException>(async () => await watch.ReadExactlyAsync(new byte[1]));
        Assert.IsType<TimeoutException>(failure.InnerException);
        failure = await Assert.ThrowsAsync<IOException>(async () => await watch.WriteAsync(new byte[1].AsMemory()));
        Assert.IsType<TimeoutException>(failure.InnerException);
    }

    [Fact]
    public async Task A_pause_of_this_process_is_no_silence_of_the_other_end()
    {
        var connection = new MemoryStream();
        await using var watch = new SilenceWatch(connection, socket: null, SilenceMax, _time);

        _time.Advance(10 * SilenceMax);

        Assert.True(connection.CanRead);
    }

    [Fact]
    public async Task A_connection_whose_bytes_wait_for_a_starved_pool_is_closed_only_after_they_were_read()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var sender = new TcpClient("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        Socket socket = await listener.AcceptSocketAsync();
        await using var watch = new SilenceWatch(new NetworkStream(socket, ownsSocket: true), socket, SilenceMax, _time);
        await sender.Client.SendAsync(new byte[1]);
        await Wait.UntilAsync(() => socket.Available > 0, "the byte has arrived");

        Pass(seconds: 30);
        await watch.ReadExactlyAsync(new byte[1]);

        Pass(seconds: 5);
        Assert.False(socket.SafeHandle.IsClosed);
        Pass(seconds: 1);
        Assert.True(socket.SafeHandle.IsClosed);
    }

    private void Pass(int seconds)
    {
        for (int second = 0; second < seconds; second++)
            _time.Advance(TimeSpan.FromSeconds(1));
    }
}
