using Grpc.Core;

namespace ReplicatedState.Client;

/// <summary>
/// How a client protects its connections and identifies itself. The names of the file settings are those of the node's configuration.
/// </summary>
public sealed class ClientSecurityOptions
{
    /// <summary>
    /// Whether connections use TLS (<c>security.enable_tls</c>). <see cref="CertFile"/> and <see cref="CaFile"/> imply it. Default: false.
    /// </summary>
    public bool EnableTls { get; set; }

    /// <summary>
    /// The client's certificate with its private key, for nodes that require one (<c>security.cert_file</c>): a PEM file, with the key in
    /// the same file or in <see cref="KeyFile"/>, or a PFX file. Empty, the default: none.
    /// </summary>
    public string CertFile { get; set => field = value ?? ""; } = "";

    /// <summary>The private key in PEM, if it isn't in <see cref="CertFile"/> (<c>security.key_file</c>).</summary>
    public string KeyFile { get; set => field = value ?? ""; } = "";

    /// <summary>The password of the private key or of the PFX file (<c>security.key_password</c>).</summary>
    public string KeyPassword { get; set => field = value ?? ""; } = "";

    /// <summary>
    /// The certificates of the authorities that issue the nodes' certificates, in PEM (<c>security.ca_file</c>). Empty, the default: the
    /// authorities that this computer trusts.
    /// </summary>
    public string CaFile { get; set => field = value ?? ""; } = "";

    /// <summary>
    /// Whether to accept every certificate of a node (<c>security.skip_verify</c>). The connection is then encrypted, and may end at an
    /// attacker. Default: false.
    /// </summary>
    public bool SkipVerify { get; set; }

    /// <summary>
    /// How long a connection with TLS or a <see cref="TokenProvider"/> is used (<c>security.connection_max_age</c>), so that renewed
    /// certificates and tokens come into use. Calls under way end on the old connection, so none is lost. At least 1 s; default: 24 h.
    /// </summary>
    public TimeSpan ConnectionMaxAge { get; set; } = TimeSpan.FromHours(24);

    /// <summary>
    /// An API key, or the source's token: sent to the nodes as <c>Authorization: Bearer …</c>. Empty, the default: none.
    /// </summary>
    public string ApiKey { get; set => field = value ?? ""; } = "";

    /// <summary>
    /// Returns the current bearer token, for tokens that expire. Called for every connection, and replaces <see cref="ApiKey"/>. If it
    /// throws, or outlasts <see cref="ReplicatedStateClientOptions.ConnectTimeout"/>, the connection fails and the calls are retried.
    /// </summary>
    public Func<CancellationToken, ValueTask<string>>? TokenProvider { get; set; }

    /// <summary>Whether connections use TLS.</summary>
    internal bool UsesTls => EnableTls || CertFile.Length > 0 || CaFile.Length > 0;

    /// <summary>The proof that a node sends with its own client's calls; null for other clients.</summary>
    internal Func<KeyValuePair<string, string>>? NodeProof { get; set; }

    /// <summary>Adds the credentials to the headers of a stream.</summary>
    internal async ValueTask AddCredentialsAsync(Metadata headers, CancellationToken cancellationToken)
    {
        string token = TokenProvider is { } provider ? await AskAsync(provider, cancellationToken).ConfigureAwait(false) : ApiKey;
        if (!string.IsNullOrWhiteSpace(token))
            headers.Add("authorization", $"Bearer {token.Trim()}"); // a token from a file often ends with a line break
        if (NodeProof?.Invoke() is { } proof)
            headers.Add(proof.Key, proof.Value);
    }

    /// <summary>The certificate files.</summary>
    internal CertificateFiles Files => new(CertFile, KeyFile, KeyPassword, CaFile);

    /// <summary>The provider's own exception isn't passed on, because its network errors would be taken for the node's.</summary>
    private static async Task<string> AskAsync(Func<CancellationToken, ValueTask<string>> provider, CancellationToken cancellationToken)
    {
        try
        {
            // A provider may block, and the first caller holds the endpoint's lock here.
            Task<string> asking = Task.Run(() => provider(cancellationToken).AsTask(), cancellationToken);
            return await asking.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            throw new InvalidOperationException(cancellationToken.IsCancellationRequested
                ? "Security.TokenProvider returned no token within ConnectTimeout"
                : $"Security.TokenProvider threw {e.GetType().Name}: {e.Message}");
        }
    }
}
