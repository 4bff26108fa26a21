using System.Net;
using System.Net.Sockets;

namespace ReplicatedState.Client.Connections;

/// <summary>Connects to a host through whichever of its addresses answers first.</summary>
/// <remarks>
/// If the first address is silent, as with a broken IPv6 route, it would otherwise use up the whole connection timeout. So the next address
/// is tried after 250 ms without an answer, as in RFC 8305. With a custom connect callback, a gRPC channel also leaves the delays between
/// connection attempts to its user.
/// </remarks>
internal static class NodeSocket
{
    private static readonly TimeSpan FallbackDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>Connects to a host. Without settings, its addresses are tried in the resolver's order.</summary>
    /// <exception cref="SocketException">The host is unknown, or none of its addresses accepted a connection.</exception>
    public static async Task<NetworkStream> ConnectAsync(DnsEndPoint host, ConnectionSettings? settings, CancellationToken cancellation)
    {
        HostChoice? choice = settings?.Choice;
        IPAddress[] addresses = await (settings?.Lookup.ResolveAsync(host.Host, settings.ConnectTimeout, cancellation)
            ?? Dns.GetHostAddressesAsync(host.Host, cancellation)).ConfigureAwait(false);
        addresses = choice?.Order(addresses) ?? addresses;
        if (addresses.Length == 0)
            throw new SocketException((int)SocketError.HostNotFound);
        Socket socket =
            await ConnectAsync([.. addresses.Select(address => new IPEndPoint(address, host.Port))], cancellation).ConfigureAwait(false);
        choice?.OnConnected(((IPEndPoint)socket.RemoteEndPoint!).Address);
        return new NetworkStream(socket, ownsSocket: true);
    }

    /// <summary>Returns the first connection that succeeds, and cancels the other attempts.</summary>
    /// <param name="addresses">The addresses in the order in which they are tried; at least one.</param>
    /// <param name="cancellation">Cancels all attempts.</param>
    /// <exception cref="SocketException">No address accepted a connection. This is the error of the first failed attempt.</exception>
    public static async Task<Socket> ConnectAsync(IReadOnlyList<IPEndPoint> addresses, CancellationToken cancellation)
    {
        using var others = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var attempts = new List<Task<Socket>>();
        Exception? refusal = null;
        try
        {
            for (int next = 0; next < addresses.Count || attempts.Count > 0;)
            {
                if (next < addresses.Count)
                    attempts.Add(OpenAsync(addresses[next++], others.Token));
                Task<Task<Socket>> first = Task.WhenAny(attempts);
                if (next < addresses.Count
                    && await Task.WhenAny(
                        first, Task.Delay(FallbackDelay, TimeProvider.System, others.Token)).ConfigureAwait(false) != first)
                    continue;
                Task<Socket> attempt = await first.ConfigureAwait(false);
                attempts.Remove(attempt);
                if (attempt.IsCompletedSuccessfully)
                    return await attempt.ConfigureAwait(false);
                Exception? failure = attempt.Exception?.InnerException; // an unread one would be reported as unobserved
                cancellation.ThrowIfCancellationRequested();
                refusal ??= failure;
            }
        }
        finally
        {
            await others.CancelAsync().ConfigureAwait(false);
            foreach (Task<Socket> attempt in attempts)
                _ = attempt.ContinueWith(Discard, CancellationToken.None, TaskContinuationOptions.NotOnCanceled, TaskScheduler.Default);
        }

        throw refusal!;
    }

    /// <summary>A thread pool with a backlog runs timers before reads. The other end isn't silent then.</summary>
    public static bool HasUnreadBytes(Socket? socket)
    {
        try
        {
            return socket?.Available > 0;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }

    private static void Discard(Task<Socket> late)
    {
        if (late.Exception is null)
            late.Result.Dispose();
    }

    private static async Task<Socket> OpenAsync(IPEndPoint address, CancellationToken cancellation)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            if (OperatingSystem.IsWindows() && IPAddress.IsLoopback(address.Address))
                TakeFirstRefusal(socket);
            await socket.ConnectAsync(address, cancellation).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Windows repeats a refused SYN for two seconds, which delays the next node. On loopback no SYN is lost.</summary>
    private static void TakeFirstRefusal(Socket socket)
    {
        const int initialRto = unchecked((int)0x98000011); // SIO_TCP_INITIAL_RTO
        byte[] unchangedRttAndNoRetransmissions = [0xFF, 0xFF, 0xFE, 0];
        try
        {
            socket.IOControl(initialRto, unchangedRttAndNoRetransmissions, optionOutValue: null);
        }
        catch (SocketException)
        {
            // Older systems lack the option, and keep the delay.
        }
    }
}
