using System.Buffers;
using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using ReplicatedState.Client;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>Sets up an endpoint that takes connections with TLS and without it on one port.</summary>
/// <remarks>
/// Whether a connection without TLS, or with a wrong certificate, may do anything is decided for each request. So its caller gets an answer
/// that names the cause, instead of a closed connection; and a running cluster can be changed to TLS node by node.
/// </remarks>
internal static class EncryptedEndpoint
{
    private const byte TlsHandshake = 0x16;
    private static readonly TimeSpan FirstByteTimeout = TimeSpan.FromSeconds(10);

    private static ReadOnlySpan<byte> PlainRefusal =>
        "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\nThis port speaks HTTPS: use https://.\n"u8;

    /// <summary>Adds TLS to an endpoint.</summary>
    /// <param name="endpoint">The endpoint.</param>
    /// <param name="security">The node's certificates and rules; with TLS.</param>
    /// <param name="isForPeers">
    /// Whether the endpoint serves peers and gRPC clients. There, <see cref="PeerPortGuard"/> refuses requests without TLS, and connections
    /// end at twice the maximum age. On the HTTP endpoint, only those with a client certificate do, and those without TLS get 400.
    /// </param>
    public static void Encrypt(this ListenOptions endpoint, NodeSecurity security, bool isForPeers)
    {
        ConnectionDelegate? plain = null;
        CertificateStore certificates = security.Certificates!;
        endpoint.Use(encrypted => connection => ServeAsync(connection, encrypted, plain!, security.ConnectionMaxAge, isForPeers));
        endpoint.UseHttps(new TlsHandshakeCallbackOptions
        {
            OnConnection = handshake => ValueTask.FromResult(
                OptionsFor(handshake.Connection, certificates.Current, endpoint.Protocols, security.AsksForCertificate)),
        });
        endpoint.Use(http =>
        {
            ConnectionDelegate opened = connection =>
            {
                connection.Features.GetRequiredFeature<ConnectionOpening>().Dispose();
                if (connection.Features.Get<ConnectionIdentity>() is { } identity
                    && connection.Features.Get<ITlsApplicationProtocolFeature>() is { } agreed)
                    identity.IsHttp2 = agreed.ApplicationProtocol.Span.SequenceEqual("h2"u8);
                return http(connection);
            };
            plain = !isForPeers && security.RequiresTls ? RefuseAsync : opened;
            return opened;
        });
    }

    private static async Task RefuseAsync(ConnectionContext connection)
    {
        connection.Transport.Output.Write(PlainRefusal);
        await connection.Transport.Output.FlushAsync().ConfigureAwait(false);
    }

    /// <summary>The first byte tells TLS and HTTP apart. Null for a connection that sends none, such as a TCP probe.</summary>
    private static async Task<bool?> BeginsWithTlsAsync(PipeReader input)
    {
        using var patience = new CancellationTokenSource(FirstByteTimeout);
        try
        {
            ReadResult first = await input.ReadAsync(patience.Token).ConfigureAwait(false);
            bool? isTls = first.Buffer.IsEmpty ? null : first.Buffer.FirstSpan[0] == TlsHandshake;
            input.AdvanceTo(first.Buffer.Start, first.Buffer.Start);
            return isTls;
        }
        catch (Exception closed) when (closed is OperationCanceledException or IOException)
        {
            return null;
        }
    }

    private static async Task ServeAsync(
        ConnectionContext connection, ConnectionDelegate encrypted, ConnectionDelegate plain, TimeSpan age, bool isForPeers)
    {
        IConnectionLifetimeNotificationFeature? lifetime = connection.Features.Get<IConnectionLifetimeNotificationFeature>();
        using var opening = new ConnectionOpening(connection, lifetime?.ConnectionClosedRequested ?? default);
        connection.Features.Set(opening);
        if (await BeginsWithTlsAsync(connection.Transport.Input).ConfigureAwait(false) is not { } isTls)
            return;

        // A caller that keeps a connection longer would stay connected with a certificate that has expired.
        var identity = new ConnectionIdentity();
        if (isTls)
            connection.Features.Set(identity);
        using ITimer end = After(2 * age, () => connection.Abort(new ConnectionAbortedException("security.connection_max_age")));

        // Callers over HTTP, and generated gRPC clients, don't renew by themselves. Kestrel lets their calls end before it closes.
        using ITimer renewal = After(isForPeers ? 1.5 * age : age, () =>
        {
            if (!isForPeers || identity.IsHttp2)
                lifetime?.RequestClose();
        });
        await (isTls ? encrypted : plain)(connection).ConfigureAwait(false);

        ITimer After(TimeSpan time, Action close) => TimeProvider.System.CreateTimer(
            _ =>
            {
                if (isForPeers || identity.Names.Count > 0)
                    close();
            },
            null,
            time,
            Timeout.InfiniteTimeSpan);
    }

    private static SslServerAuthenticationOptions OptionsFor(
        BaseConnectionContext connection, CertificateSet current, HttpProtocols protocols, bool asksForCertificate)
    {
        ConnectionIdentity identity = connection.Features.GetRequiredFeature<ConnectionIdentity>();
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = current.Own,
            ClientCertificateRequired = asksForCertificate,
            AllowTlsResume = !asksForCertificate, // a resumed session has the caller's certificate without its intermediate authorities
            CertificateChainPolicy = CertificateCheck.WithoutSearch(),
            ApplicationProtocols = protocols == HttpProtocols.Http2
                ? [SslApplicationProtocol.Http2]
                : [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11],
        };
#pragma warning disable CA5359 // Requests with a wrong certificate are refused later, so that the caller learns the cause.
        if (asksForCertificate)
            options.RemoteCertificateValidationCallback = (_, presented, chain, _) =>
            {
                var certificate = presented as X509Certificate2;
                identity.Problem = CertificateCheck.ProblemOf(certificate, chain, current.Authorities, isServer: false, host: null);
                if (certificate is not null)
                {
                    identity.Names = CertificateCheck.NamesOf(certificate);
                    identity.IsForClientsOnly = CertificateCheck.IsForClientsOnly(certificate);
                }

                return true;
            };
#pragma warning restore CA5359
        return options;
    }
}
