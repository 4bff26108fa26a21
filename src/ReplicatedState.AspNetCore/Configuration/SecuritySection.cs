namespace ReplicatedState.AspNetCore;

/// <summary>How connections and data are protected, and how nodes recognise each other: keys <c>security.*</c>.</summary>
public sealed class SecuritySection
{
    /// <summary>
    /// Whether the endpoint for peers and gRPC clients and the HTTP endpoint use TLS. <see cref="EnableMtls"/> implies it. Default: false.
    /// </summary>
    public bool EnableTls { get; set; }

    /// <summary>
    /// Whether peers and gRPC clients must present a certificate of an authority in <see cref="CaFile"/>. A node's certificate must have
    /// its <see cref="ConsensusOptions.NodeId"/> among the names. Default: false.
    /// </summary>
    public bool EnableMtls { get; set; }

    /// <summary>
    /// The node's certificate: a PEM file, with the private key in the same file or in <see cref="KeyFile"/>, or a PFX file. It is read
    /// again when it changes.
    /// </summary>
    public string CertFile { get; set; } = "";

    /// <summary>The private key in PEM, if it isn't in <see cref="CertFile"/>.</summary>
    public string KeyFile { get; set; } = "";

    /// <summary>The password of the private key or of the PFX file.</summary>
    public string KeyPassword { get; set; } = "";

    /// <summary>
    /// The authorities that issue the certificates of nodes and clients, in PEM. Empty, the default: the authorities that the computer
    /// trusts; not possible with <see cref="EnableMtls"/>.
    /// </summary>
    public string CaFile { get; set; } = "";

    /// <summary>
    /// Whether the node accepts every certificate of the nodes that it connects to. Their connections are then encrypted, and may end at an
    /// attacker. Default: false.
    /// </summary>
    public bool SkipVerify { get; set; }

    /// <summary>
    /// A secret of at least 16 characters that all nodes share, by which they recognise each other without certificates. It is never sent.
    /// Empty, the default: none.
    /// </summary>
    public string ClusterToken { get; set; } = "";

    /// <summary>A second token that other nodes may use, while <see cref="ClusterToken"/> is changed. Empty, the default: none.</summary>
    public string AcceptedToken { get; set; } = "";

    /// <summary>
    /// How long a TLS connection is used, so that renewed certificates come into use. Nodes and clients open the next connection before,
    /// and lose no call. A connection that lasts twice as long is closed. At least 1 s. Default: 24 hours.
    /// </summary>
    public TimeSpan ConnectionMaxAge { get; set; } = TimeSpan.FromHours(24);

    /// <summary>
    /// Whether the node also accepts and opens connections without TLS, certificate and token. Set it on all nodes while a
    /// running cluster gets one of them node by node. Default: false.
    /// </summary>
    public bool Rollout { get; set; }

    /// <summary>Whether the log, the snapshots and backups are encrypted with <see cref="EncryptionKey"/>. Default: false.</summary>
    public bool EnableEncryption { get; set; }

    /// <summary>The master key: 32 bytes in base64, or <c>file:PATH</c> or <c>env:NAME</c>, which hold them.</summary>
    public string EncryptionKey { get; set; } = "";

    /// <summary>The key that the data may still have, while <see cref="EncryptionKey"/> is changed. Empty, the default: none.</summary>
    public string PreviousEncryptionKey { get; set; } = "";

    /// <summary>Whether connections use TLS.</summary>
    internal bool UsesTls => EnableTls || EnableMtls;
}
