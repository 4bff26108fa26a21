using System.Net;
using System.Net.Sockets;

namespace ReplicatedState.Client.Connections;

/// <summary>Opens the connections of one channel to a node, with TLS or without.</summary>
/// <param name="tls">Encrypts the connections; null for none.</param>
/// <param name="mayFallBack">
/// Whether a node that speaks no TLS is reached without it, as long as a cluster is being changed to TLS.
/// </param>
internal sealed class NodeConnector(TlsConnector? tls, bool mayFallBack = false)
{
    private volatile IReadOnlyList<string>? _names;

    /// <summary>The names in the certificate of the node at the latest connection; null if that one isn't encrypted.</summary>
    public IReadOnlyList<string>? CertificateNames => _names;

    /// <summary>The socket of the latest connection.</summary>
    public Socket? Socket { get; private set; }

    /// <summary>Opens a connection.</summary>
    public async ValueTask<Stream> ConnectAsync(
        DnsEndPoint host, ConnectionSettings? settings, bool isHttp2, CancellationToken cancellation)
    {
        if (settings?.Detour?.Invoke() is { } address && Uri.TryCreate($"http://{address}", UriKind.Absolute, out Uri? detour))
            host = new DnsEndPoint(detour.IdnHost, detour.Port);
        Stream connection = await OpenAsync(host, settings, isHttp2, cancellation).ConfigureAwait(false);
        if (tls is null)
            return connection;
        try
        {
            (Stream encrypted, _names) = await tls.EncryptAsync(connection, host.Host, isHttp2, cancellation).ConfigureAwait(false);
            return encrypted;
        }
        catch (TlsRefusedException refused) when (mayFallBack && !refused.IsCertificateRefused)
        {
            _names = null;
            return await OpenAsync(host, settings, isHttp2, cancellation).ConfigureAwait(false);
        }
    }

    private async Task<Stream> OpenAsync(DnsEndPoint host, ConnectionSettings? settings, bool isHttp2, CancellationToken cancellation)
    {
        NetworkStream connection = await NodeSocket.ConnectAsync(host, settings, cancellation).ConfigureAwait(false);
        Socket = connection.Socket;
        if (isHttp2 || settings is { LimitsUnsentBytes: true })
            UnsentBytes.Limit(connection.Socket);
        return connection;
    }
}
