using System.Net.Sockets;

namespace ReplicatedState.Client.Connections;

/// <summary>Limits what waits unsent in a socket (<c>TCP_NOTSENT_LOWAT</c>). Only on Linux.</summary>
/// <remarks>
/// HTTP/2 interleaves its streams, but the socket sends in order, and its buffer grows to megabytes. On a slow link, a heartbeat or a ping
/// would wait there for seconds behind a large entry. Bytes in flight don't count, so the limit doesn't slow down a link with a long delay.
/// </remarks>
internal static class UnsentBytes
{
    private const int NotSentLowWatermark = 25;
    private const int Most = 64 * 1024;

    public static void Limit(Socket socket)
    {
        if (!OperatingSystem.IsLinux())
            return;
        try
        {
            socket.SetRawSocketOption((int)ProtocolType.Tcp, NotSentLowWatermark, BitConverter.GetBytes(Most));
        }
        catch (SocketException)
        {
            // A sandbox may lack the option. The connection works without it.
        }
    }
}
