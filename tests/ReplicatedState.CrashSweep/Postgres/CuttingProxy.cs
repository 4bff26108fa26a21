using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace ReplicatedState.CrashSweep.Postgres;

/// <summary>What happens to a request.</summary>
internal enum Cut
{
    LostRequest,
    TornRequest,
    LostAnswer,

    /// <summary>The answer is lost, and the server doesn't learn that the connection has ended.</summary>
    HalfOpenConnection,

    /// <summary>The same, and the client doesn't learn it either.</summary>
    Silence,

    /// <summary>The server gets the request, crashes and starts again.</summary>
    ServerCrash,
}

/// <summary>Stands between a store and its server, and breaks the connection at a chosen request.</summary>
internal sealed class CuttingProxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly PostgresServer _server;
    private volatile Plan? _plan;

    public CuttingProxy(PostgresServer server)
    {
        _server = server;
        _listener.Start();
        InBackground(() =>
        {
            while (true)
            {
                Socket client = _listener.AcceptSocket();
                InBackground(() => Serve(client));
            }
        });
    }

    public string ConnectionString => $"Host=127.0.0.1;Port={((IPEndPoint)_listener.LocalEndpoint).Port};"
        + "Username=admin;Database=postgres;SSL Mode=Disable;GSS Encryption Mode=Disable";

    /// <summary>Announces another process id than the server's, as a pooler does.</summary>
    public bool HidesProcessId { get; init; }

    public bool IsArmed => _plan is not null;

    /// <summary>Cuts once, at the first request that is chosen.</summary>
    public void Arm(Cut cut, Predicate<byte[]> isChosen) => _plan = new Plan(cut, isChosen);

    public void Dispose() => _listener.Dispose();

    private static Thread InBackground(Action work)
    {
        var thread = new Thread(() => UntilClosed(work)) { IsBackground = true };
        thread.Start();
        return thread;
    }

    private static void UntilClosed(Action work)
    {
        try
        {
            work();
        }
        catch (Exception error) when (error is IOException or SocketException or InvalidOperationException)
        {
        }
    }

    /// <summary>Reads messages up to one that isn't Parse, Bind, Describe or Execute. The first of a connection has no type.</summary>
    private static byte[] ReadRequest(Stream client, bool isFirst)
    {
        List<byte> request = [];
        byte[] header = new byte[isFirst ? 4 : 5];
        do
        {
            client.ReadExactly(header);
            byte[] body = new byte[BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(^4)) - 4];
            client.ReadExactly(body);
            request.AddRange([.. header, .. body]);
        }
        while ("PBDE"u8.Contains(header[0]));
        return [.. request];
    }

    private void Serve(Socket client)
    {
        client.NoDelay = true;
        using var near = new NetworkStream(client, ownsSocket: true);
        using var server = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        server.Connect(new UnixDomainSocketEndPoint(_server.SocketPath));
        bool isCut = false;
        Thread answers = InBackground(() =>
        {
            byte[] buffer = new byte[16 * 1024];
            UntilClosed(() =>
            {
                for (int read; (read = server.Receive(buffer)) > 0;)
                {
                    if (HidesProcessId && buffer.AsSpan(0, read).IndexOf("K\0\0\0\f"u8) is >= 0 and var keyData)
                        buffer[keyData + 5] ^= 0x40;
                    if (!Volatile.Read(ref isCut))
                        near.Write(buffer, 0, read);
                }
            });
            if (!Volatile.Read(ref isCut))
                client.Shutdown(SocketShutdown.Both);
        });

        // The goodbye of a closed store may arrive late, so it isn't counted.
        for (byte[] request = ReadRequest(near, isFirst: true); request[0] != 'X'; request = ReadRequest(near, isFirst: false))
        {
            if (_plan is { } plan && plan.IsChosen(request))
            {
                _plan = null;
                Volatile.Write(ref isCut, true);
                Break(plan.Cut, request, server);
                if (plan.Cut != Cut.Silence)
                    client.Shutdown(SocketShutdown.Both);
                answers.Join();
                return;
            }

            server.Send(request);
        }
    }

    private void Break(Cut cut, byte[] request, Socket server)
    {
        server.Send(cut switch { Cut.LostRequest => [], Cut.TornRequest => request[..(request.Length / 2)], _ => request });
        if (cut == Cut.ServerCrash)
        {
            _server.Crash();
            _server.Start();
        }
        else if (cut is not (Cut.HalfOpenConnection or Cut.Silence))
        {
            server.Shutdown(SocketShutdown.Send);
        }
    }

    private sealed record Plan(Cut Cut, Predicate<byte[]> IsChosen);
}
