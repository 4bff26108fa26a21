using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace ReplicatedState.Benchmarks;

/// <summary>A relay in front of a node. All connections share a rate towards the node; the other direction has no limit.</summary>
internal sealed class SlowLink(int port, int nodePort, double bytesPerSecond)
{
    private const int ChunkBytes = 16 * 1024;
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Lock _gate = new();
    private TimeSpan _freeAt;

    /// <summary>Relays until the process ends.</summary>
    public async Task RunAsync()
    {
        using var listener = new TcpListener(IPAddress.Loopback, port);
        listener.Server.ReceiveBufferSize = 4 * ChunkBytes; // a link holds few bytes
        listener.Start();
        while (true)
            _ = RelayAsync(await listener.AcceptTcpClientAsync());
    }

    private async Task RelayAsync(TcpClient dialler)
    {
        using (dialler)
        {
            using var node = new TcpClient { NoDelay = true };
            dialler.NoDelay = true;
            await node.ConnectAsync(IPAddress.Loopback, nodePort);
            await Task.WhenAny(CopySlowlyAsync(dialler.GetStream(), node.GetStream()), node.GetStream().CopyToAsync(dialler.GetStream()));
        }
    }

    private async Task CopySlowlyAsync(Stream from, Stream to)
    {
        byte[] chunk = new byte[ChunkBytes];
        while (await from.ReadAsync(chunk) is > 0 and var count)
        {
            // Timers are coarse, so the link may run a little ahead.
            if (Reserve(count) is { TotalMilliseconds: > 10 } wait)
                await Task.Delay(wait);
            await to.WriteAsync(chunk.AsMemory(0, count));
        }
    }

    private TimeSpan Reserve(int bytes)
    {
        lock (_gate)
        {
            TimeSpan now = _clock.Elapsed;
            _freeAt = (_freeAt > now ? _freeAt : now) + TimeSpan.FromSeconds(bytes / bytesPerSecond);
            return _freeAt - now;
        }
    }
}
