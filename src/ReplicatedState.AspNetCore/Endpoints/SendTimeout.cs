using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace ReplicatedState.AspNetCore.Endpoints;

/// <summary>Closes a connection whose other end takes no bytes for a time (<c>TCP_USER_TIMEOUT</c>). Only on Linux.</summary>
/// <remarks>Kestrel's ping waits behind a full socket, and its timeout with it. A lost client would keep its place and replies.</remarks>
internal sealed class SendTimeout(TimeSpan timeout)
{
    private const int UserTimeout = 18;

    /// <summary>Connection middleware.</summary>
    public ConnectionDelegate Before(ConnectionDelegate http) => connection =>
    {
        try
        {
            if (OperatingSystem.IsLinux())
                connection.Features.Get<IConnectionSocketFeature>()?.Socket
                    .SetRawSocketOption((int)ProtocolType.Tcp, UserTimeout, BitConverter.GetBytes((int)timeout.TotalMilliseconds));
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // A sandbox may lack the option, or the connection has ended already.
        }

        return http(connection);
    };
}
