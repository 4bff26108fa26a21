using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace ReplicatedState.Client;

/// <summary>Encrypts connections to nodes with the certificates of the moment. Safe for concurrent use.</summary>
/// <remarks>
/// It runs within the connect callback, below HTTP: so each connection uses the current files, a refusal has its own message, and a node
/// can be reached without TLS while a cluster is being changed to it.
/// </remarks>
/// <param name="certificates">The certificates.</param>
/// <param name="skipVerify">Whether every certificate is accepted.</param>
/// <param name="checksHost">Whether the certificate must be for the host that was dialled.</param>
internal sealed class TlsConnector(CertificateStore certificates, bool skipVerify, bool checksHost)
{
    /// <summary>Whether an authority needn't be a root, as for clients written in Go.</summary>
    public bool TrustsIntermediates { get; init; }

    /// <summary>Creates the connector for a client's options; null without TLS.</summary>
    public static TlsConnector? Of(ReplicatedStateClientOptions options) => options.Security is { UsesTls: true } security
        ? new TlsConnector(
            new CertificateStore(security.Files, options.TimeProvider, problem => options.OnUnusableFiles?.Invoke(problem)),
            security.SkipVerify,
            checksHost: true)
        : null;

    /// <summary>Encrypts a connection.</summary>
    /// <returns>The encrypted connection, and the names in the node's certificate.</returns>
    /// <exception cref="TlsRefusedException">This side refuses the certificate, or the node speaks no TLS.</exception>
    public async Task<(Stream Connection, IReadOnlyList<string> Names)> EncryptAsync(
        Stream connection, string host, bool isHttp2, CancellationToken cancellation)
    {
        CertificateSet current = certificates.Current;
        string? problem = null;
        IReadOnlyList<string> names = [];
        var encrypted = new SslStream(connection, leaveInnerStreamOpen: false);
        try
        {
            await encrypted.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = host.Trim('[', ']'),
                    ApplicationProtocols = isHttp2 ? [SslApplicationProtocol.Http2] : null,
                    ClientCertificateContext = current.Own,
                    AllowTlsResume = current.Own is null, // nodes of earlier releases would miss its intermediate authorities
                    CertificateChainPolicy = CertificateCheck.WithoutSearch(),
                    RemoteCertificateValidationCallback = (_, presented, chain, _) =>
                    {
                        var certificate = presented as X509Certificate2;
                        if (certificate is not null)
                            names = CertificateCheck.NamesOf(certificate);
                        if (!skipVerify)
                            problem = CertificateCheck.ProblemOf(
                                certificate, chain, current.Authorities, isServer: true, checksHost ? host : null,
                                trustsIntermediates: TrustsIntermediates);
                        return problem is null;
                    },
                },
                cancellation).ConfigureAwait(false);
            return (encrypted, names);
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            await encrypted.DisposeAsync().ConfigureAwait(false);
            throw new TlsRefusedException(
                problem is null ? WhyNoHandshake(e) : $"this side refuses the node: {current.WithIgnored(problem)}", e)
            {
                IsCertificateRefused = problem is not null,
            };
        }
        catch
        {
            await encrypted.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>A node without TLS answers in plain text. One that just closes the connection may have other reasons.</summary>
    private static string WhyNoHandshake(Exception e) => e is IOException
        ? $"the node closed the connection during the TLS handshake ({Root(e)}): it is overloaded, is stopping, or has no TLS"
        : $"the node accepts no TLS connection ({Root(e)})";

    private static string Root(Exception e) => (e.InnerException ?? e).Message.TrimEnd('.');
}
