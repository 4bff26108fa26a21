using Grpc.Core;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.Client;
using ReplicatedState.Client.Connections;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Peers;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>
/// This node's certificates and token: what it presents to others, and what it requires of them. Safe for concurrent use.
/// </summary>
internal sealed partial class NodeSecurity : IPeerSecurity
{
    private const string Dialling = "dial";
    private const string Answering = "answer";
    private const string Calling = "call";
    private readonly SecuritySection _options;
    private readonly NodeToken _peers;
    private readonly NodeToken _calls;
    private readonly TlsConnector? _tls;

    /// <summary>The host that clients, and nodes without mutual TLS, look for in this node's certificate; null if none is known.</summary>
    private readonly string? _dialledHost;

    /// <exception cref="InvalidConfigurationException">A certificate file is missing or unusable.</exception>
    public NodeSecurity(NodeConfiguration configuration, LiveOptions live, ILogger<NodeSecurity> logger)
    {
        ConsensusOptions options = configuration.Options;
        _options = options.Security;
        NodeName = configuration.NodeName;
        _peers = new NodeToken(_options.ClusterToken, options.ClusterId, NodeName, () => [_options.AcceptedToken]);

        // Nodes pass commands on to the leader. Where callers must identify themselves,
        // the API key that all nodes share can stand for them.
        string secret = _options.ClusterToken.Length > 0 ? _options.ClusterToken : options.AdminApi.ApiKey;
        _calls = new NodeToken(secret, options.ClusterId, NodeName, () => OtherSecretsOfCalls(live.Current.AdminApi));
        if (!_options.UsesTls)
            return;
        string address = configuration.Addresses.AdvertisedPeer;
        string host = address[..address.LastIndexOf(':')];
        bool isDialled = (options.OtherNodes > 0 || options.AdvertiseAddr.Length > 0) && Uri.CheckHostName(host) != UriHostNameType.Unknown;
        _dialledHost = isDialled ? host : null;
        Certificates = new CertificateStore(
            new CertificateFiles(_options.CertFile, _options.KeyFile, _options.KeyPassword, _options.CaFile),
            TimeProvider.System,
            problem => LogNotReloaded(logger, problem),
            certificates => Examine(certificates, logger));
        _tls = new TlsConnector(Certificates, _options.SkipVerify, checksHost: !_options.EnableMtls);

        // During a roll-out nobody refuses the node yet, so nothing else would show this before the last step.
        if (_options.EnableMtls && RenewalProblemOf(Certificates.Current) is { } flaw)
            LogFlawed(logger, flaw);
        else if (Certificates.Current.Own is { } own && TrialHandshake.ProblemOf(own) is { } refusal)
            LogFlawed(logger, $"{_options.CertFile} (security.cert_file) may not work: {refusal}.");
    }

    /// <summary>The certificates; null without TLS.</summary>
    public CertificateStore? Certificates { get; }

    /// <summary>Whether callers without TLS are refused.</summary>
    public bool RequiresTls => _options.UsesTls && !_options.Rollout;

    /// <summary>Whether callers are asked for a certificate.</summary>
    public bool AsksForCertificate => _options.EnableMtls;

    /// <summary>Whether callers without a valid certificate are refused.</summary>
    public bool RequiresCertificate => _options.EnableMtls && !_options.Rollout;

    /// <summary>This node's name, for refusals, which are read elsewhere.</summary>
    public string NodeName { get; }

    /// <summary>
    /// Whether other nodes can verify this one. Otherwise they don't believe it for whom it passes a command on.
    /// </summary>
    public bool CanProveNode => _options.EnableMtls || _calls.HasSecret;

    /// <summary>The proof that this node sends with the calls that it passes on.</summary>
    public KeyValuePair<string, string> CallProof => new(NodeToken.Header, _calls.Prove(Calling));

    /// <summary>When each certificate in use expires.</summary>
    public IEnumerable<CertificateExpiry> Expiries() => CertificateExpiry.Of(Certificates?.Current);

    /// <summary>Names an expired certificate that fails new connections, or null. Only then does it look for renewed files.</summary>
    public string? ExpiryWarning(DateTimeOffset now) =>
        CertificateExpiry.Harmful([.. CertificateExpiry.Of(Certificates?.Last)], now) is null
            ? null
            : CertificateExpiry.Harmful([.. Expiries()], now)?.Sentence;

    /// <inheritdoc/>
    public NodeConnector Connect() => new(_tls, _options.Rollout);

    /// <inheritdoc/>
    public TimeSpan ConnectionMaxAge => _options.UsesTls ? _options.ConnectionMaxAge : Timeout.InfiniteTimeSpan;

    /// <inheritdoc/>
    public void AddProof(Metadata headers)
    {
        if (_peers.HasSecret)
            headers.Add(NodeToken.Header, _peers.Prove(Dialling));
    }

    /// <inheritdoc/>
    public PeerProof? Check(IReadOnlyList<string>? certificateNames, Metadata answer)
    {
        string? name = _peers.HasSecret ? _peers.Verify(Answering, answer.GetValue(NodeToken.Header)) : null;
        if (_peers.HasSecret && name is null && !_options.Rollout)
            throw new WireFormatException(
                "the node doesn't know this cluster's token: set security.cluster_token to the same value on all nodes");
        return ProofOf(_options.EnableMtls && !_options.SkipVerify ? certificateNames : null, name);
    }

    /// <summary>Checks a node that opens a stream to this one.</summary>
    /// <param name="identity">What its connection shows; null without TLS.</param>
    /// <param name="token">The header with its proof.</param>
    /// <param name="refusal">Why the stream is refused; null if it isn't.</param>
    /// <returns>What the connection proves; null if nothing has to be proved.</returns>
    public PeerProof? CheckPeer(ConnectionIdentity? identity, string? token, out string? refusal)
    {
        string? name = _peers.HasSecret ? _peers.Verify(Dialling, token) : null;
        refusal = _peers.HasSecret && name is null && !_options.Rollout
            ? "This node requires the cluster's token: set security.cluster_token to the same value on all nodes."
            : null;
        return ProofOf(_options.EnableMtls && identity is { Problem: null } ? identity.Names : null, name);
    }

    /// <summary>The header with which this node answers peers; null if it has no token.</summary>
    public string? AnswerProof => _peers.HasSecret ? _peers.Prove(Answering) : null;

    /// <summary>Returns the name of the node that sends a client's call; null if it doesn't prove to be one.</summary>
    public string? NodeOf(ConnectionIdentity? identity, string? proof) =>
        _calls.Verify(Calling, proof)
        ?? (NodeToken.NameIn(proof) is { } name
            && (_options.ClusterToken.Length == 0 || _options.Rollout) // a client may have a member's name in its certificate
            && identity is { Problem: null, IsForClientsOnly: false }
            && identity.Names.Contains(name, StringComparer.OrdinalIgnoreCase) ? name : null);

    /// <summary>Where an API key stands for the nodes, every administrator's key does, so that the key can be changed.</summary>
    private IEnumerable<string> OtherSecretsOfCalls(AdminApiSection callers) =>
        (_options.ClusterToken.Length > 0 || _options.EnableMtls) && !_options.Rollout
            ? [_options.AcceptedToken]
            : callers.Users.Where(static user => CallerAuthentication.RoleNamed(user.Role) == AccessRole.Admin)
                .Select(static user => user.ApiKey)
                .Concat([callers.ApiKey, _options.AcceptedToken]);

    private static PeerProof? ProofOf(IReadOnlyList<string>? certificateNames, string? tokenName) =>
        certificateNames is not null ? new PeerProof(certificateNames, "certificate")
        : tokenName is not null ? new PeerProof([tokenName], "cluster token")
        : null;
}
