using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace ReplicatedState.Transport.Tests.Hosts;

/// <summary>Forwards connections to a port, and can drop their bytes without closing them, as a firewall that forgets them does.</summary>
internal sealed class SilencingProxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _end = new();
    private readonly ConcurrentBag<Stream> _diallers = [];
    private int _silences;

    public SilencingProxy(int port)
    {
        _listener.Start();
        _ = AcceptAsync(port, _end.Token);
    }

    public string Address => _listener.LocalEndpoint.ToString()!;

    /// <summary>After about so many bytes in one direction, a connection forwards no more there.</summary>
    public long BytesBeforeStall { get; init; } = long.MaxValue;

    /// <summary>How long each 16 KiB take.</summary>
    public TimeSpan TimePerPart { get; init; }

    /// <summary>Holds up all bytes until the task ends.</summary>
    public Task Outage { get; set; } = Task.CompletedTask;

    /// <summary>Silences the open connections for good. Later ones work.</summary>
    public void Silence() => Interlocked.Increment(ref _silences);

    /// <summary>
    /// Silences the open connections after a last HTTP/2 frame to each dialler: a GOAWAY that lets its streams go on, as a proxy sends when
    /// it drains. For idle connections, on which no other frame is half written.
    /// </summary>
    public void GoAwayAndSilence()
    {
        Silence();
        foreach (Stream dialler in _diallers.Where(static dialler => dialler.CanWrite))
            dialler.Write([0, 0, 8, 7, 0, 0, 0, 0, 0, 0x7F, 0xFF, 0xFF, 0xFF, 0, 0, 0, 0]);
    }

    public void Dispose()
    {
        _end.Cancel();
        _listener.Dispose();
        _end.Dispose();
    }

    private async Task AcceptAsync(int port, CancellationToken end)
    {
        while (true)
            _ = ForwardAsync(await _listener.AcceptTcpClientAsync(end), port, end);
    }

    private async Task ForwardAsync(TcpClient accepted, int port, CancellationToken end)
    {
        int silences = Volatile.Read(ref _silences);
        using TcpClient dialler = accepted;
        using var node = new TcpClient();
        await node.ConnectAsync(IPAddress.Loopback, port, end);
        _diallers.Add(dialler.GetStream());
        await Task.WhenAny(CopyAsync(dialler.GetStream(), node.GetStream()), CopyAsync(node.GetStream(), dialler.GetStream()));

        // The other end mustn't learn of a close either.
        if (IsSilent())
            await Task.Delay(Timeout.Infinite, end);

        bool IsSilent() => Volatile.Read(ref _silences) != silences;

        async Task CopyAsync(Stream from, Stream to)
        {
            byte[] buffer = new byte[16 * 1024];
            long forwarded = 0;
            while (await from.ReadAsync(buffer, end) is var read and > 0)
            {
                await Outage;
                await Task.Delay(TimePerPart * read / buffer.Length, end);
                if (!IsSilent())
                    await to.WriteAsync(buffer.AsMemory(0, read), end);
                if ((forwarded += read) >= BytesBeforeStall)
                    await Task.Delay(Timeout.Infinite, end);
            }
        }
    }
}
