using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace ReplicatedState.Integration.Nodes.Placement;

/// <summary>A port mapping on loopback. With several targets, it is a round-robin load balancer that skips closed ports.</summary>
internal sealed class TcpProxy : IDisposable
{
    private readonly ConcurrentBag<TcpClient> _connections = [];
    private readonly TcpListener _listener;
    private int _turn = -1;
    private volatile bool _isDisposed;

    public TcpProxy(params int[] targets)
    {
        Targets = targets;
        _listener = new TcpListener(IPAddress.Loopback, Port);
        _listener.Start();
        _ = Task.Run(AcceptAsync);
    }

    public int Port { get; } = Ports.Take();

    public string Address => $"127.0.0.1:{Port}";

    /// <summary>The ports for new connections.</summary>
    public int[] Targets { get; set; }

    /// <summary>All connections that were accepted so far. Disposing one cuts it.</summary>
    public TcpClient[] Connections => [.. _connections];

    public bool WasUsed => !_connections.IsEmpty;

    public bool DropsReplies { get; set; }

    public void Dispose()
    {
        _isDisposed = true;
        _listener.Dispose();
        foreach (TcpClient connection in _connections)
            connection.Dispose();
    }

    private async Task AcceptAsync()
    {
        while (await SucceedsAsync(async () => _ = ServeAsync(await _listener.AcceptTcpClientAsync())))
            continue;
    }

    private async Task ServeAsync(TcpClient accepted)
    {
        using TcpClient client = accepted;
        client.NoDelay = true;
        _connections.Add(client);
        (int[] targets, int turn) = (Targets, ++_turn);
        for (int i = 0; i < targets.Length && !_isDisposed; i++)
        {
            using var node = new TcpClient { NoDelay = true };
            if (!await SucceedsAsync(() => node.ConnectAsync(IPAddress.Loopback, targets[(turn + i) % targets.Length])))
                continue;
            await Task.WhenAny(CopyAsync(client, node, isReply: false), CopyAsync(node, client, isReply: true));
            return;
        }
    }

    private Task<bool> CopyAsync(TcpClient from, TcpClient to, bool isReply) => SucceedsAsync(async () =>
    {
        byte[] buffer = new byte[16 * 1024];
        while (await from.GetStream().ReadAsync(buffer) is var read and > 0)
        {
            if (!(isReply && DropsReplies))
                await to.GetStream().WriteAsync(buffer.AsMemory(0, read));
        }
    });

    private static async Task<bool> SucceedsAsync(Func<Task> operation)
    {
        try
        {
            await operation();
            return true;
        }
        catch (Exception closed) when (closed is SocketException or IOException or InvalidOperationException)
        {
            return false;
        }
    }
}
