using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Grpc.Core;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Tcp;

/// <summary>A connection of the TCP transport that this process has opened.</summary>
internal sealed class TcpDialledStream(Stream connection, NodeConnector connector, ConnectionSettings settings)
    : TcpMessageStream(PipeReader.Create(connection, Reading), PipeWriter.Create(connection), settings), IDialledStream
{
    private static readonly StreamPipeReaderOptions Reading = new(bufferSize: ClientProtocol.BatchSizeTarget);

    public static TransportUpgrade Upgrade { get; } = new("TCP", new Metadata.Entry("consensus-upgrade", "tcp/1"), OpenAsync);

    public string Transport => Upgrade.Name;

    /// <summary>Every release with this transport names its message size when it accepts a client.</summary>
    public bool IsBeingRefused => ClientProtocol.AcceptedBy(Headers) is null;

    public IReadOnlyList<string>? CertificateNames => connector.CertificateNames;

    protected override Socket? Socket => connector.Socket;

    /// <inheritdoc cref="NodeDialler.OpenAsync"/>
    public static async Task<IDialledStream> OpenAsync(
        string address,
        ConnectionSettings settings,
        StreamName name,
        Metadata headers,
        IOutgoingMessage? greeting,
        CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(settings.ConnectTimeout, settings.Time);
        using var opening = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        var uri = new Uri($"http://{address}");
        NodeConnector connector = settings.Connect();
        Stream connection = await connector
            .ConnectAsync(new DnsEndPoint(uri.IdnHost, uri.Port), settings, isHttp2: false, opening.Token).ConfigureAwait(false);
        SslStream? encrypted = settings.Tls is null ? null : new SslStream(connection);
        connection = encrypted ?? connection;
        var stream = new TcpDialledStream(connection, connector, settings);
        try
        {
            if (encrypted is not null)
                await encrypted.AuthenticateAsClientAsync(ForHost(settings.Tls!, uri.IdnHost), opening.Token).ConfigureAwait(false);
            await connection.WriteAsync(TcpProtocol.Preface.ToArray(), opening.Token).ConfigureAwait(false);
            WireMessage sent = TcpProtocol.Encode([new(TcpProtocol.PathHeader, name.Path), new("host", address), .. headers]);
            await stream.WriteControlAsync(TcpFrameKind.Headers, sent, opening.Token).ConfigureAwait(false);
            if (greeting is not null)
                await stream.WriteAsync(greeting, opening.Token).ConfigureAwait(false);
            await stream.ReadHeadersAsync(opening.Token).ConfigureAwait(false);
            stream.ReceivedBytesMax = settings.ReceivedBytesMax;
            return stream;
        }
        catch
        {
            stream.Dispose();
            throw;
        }
    }

    public Task CompleteAsync() => WriteControlAsync(TcpFrameKind.End, TcpProtocol.Encode(Status.DefaultSuccess), CancellationToken.None);

    protected override void Abort() => connection.Dispose();

    /// <summary>The application's options serve all nodes, so each connection names its host in a copy.</summary>
    internal static SslClientAuthenticationOptions ForHost(SslClientAuthenticationOptions options, string host)
    {
        var copy = new SslClientAuthenticationOptions
        {
            TargetHost = host,
            AllowRenegotiation = options.AllowRenegotiation,
            AllowTlsResume = options.AllowTlsResume,
            CertificateChainPolicy = options.CertificateChainPolicy,
            CertificateRevocationCheckMode = options.CertificateRevocationCheckMode,
            CipherSuitesPolicy = options.CipherSuitesPolicy,
            ClientCertificateContext = options.ClientCertificateContext,
            ClientCertificates = options.ClientCertificates,
            EnabledSslProtocols = options.EnabledSslProtocols,
            EncryptionPolicy = options.EncryptionPolicy,
            LocalCertificateSelectionCallback = options.LocalCertificateSelectionCallback,
            RemoteCertificateValidationCallback = options.RemoteCertificateValidationCallback,
        };
        if (OperatingSystem.IsLinux() || OperatingSystem.IsWindows())
            (copy.AllowRsaPssPadding, copy.AllowRsaPkcs1Padding) = (options.AllowRsaPssPadding, options.AllowRsaPkcs1Padding);
        return copy;
    }
}
