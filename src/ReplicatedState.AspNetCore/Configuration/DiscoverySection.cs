namespace ReplicatedState.AspNetCore;

/// <summary>How nodes find each other's addresses: keys <c>discovery.*</c>. Discovery never changes the members of a cluster.</summary>
public sealed class DiscoverySection
{
    /// <summary>
    /// The provider: <c>static</c> (the default: <see cref="ConsensusOptions.Peers"/> alone), <c>dns</c>, <c>etcd</c>, <c>consul</c>,
    /// <c>kubernetes</c>, or <c>custom</c> for the <see cref="INodeDiscovery"/> among the application's services.
    /// </summary>
    public string Type { get; set; } = "static";

    /// <summary>
    /// The exact number of nodes that form a new cluster. 0, the default: the node only joins an existing one. Ignored if there are
    /// <see cref="ConsensusOptions.Peers"/>.
    /// </summary>
    public int ExpectedNodes { get; set; }

    /// <summary>
    /// The provider's servers: URLs or <c>host:port</c>; for DNS, IP addresses. Empty, the default: the computer's name servers, or the
    /// pod's API server. etcd and Consul need at least one.
    /// </summary>
    public IList<string> Endpoints { get; } = [];

    /// <summary>The name that is registered and looked up. Default: "replicatedstate".</summary>
    public string ServiceName { get; set; } = "replicatedstate";

    /// <summary>
    /// The namespace in Kubernetes or Consul, or the first segment of the keys in etcd. Empty, the default: the pod's own, or "default".
    /// </summary>
    public string Namespace { get; set; } = "";

    /// <summary>The longest time between two look-ups. Default: 30 seconds.</summary>
    public TimeSpan RefreshInterval { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>The time limit of a call to the provider. Default: 10 seconds.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a registration outlasts its node. It is renewed after a third of this time. Default: 1 minute.</summary>
    public TimeSpan Ttl { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>Whether the provider reports changes between two look-ups, if it can. Default: true.</summary>
    public bool EnableWatch { get; set; } = true;

    /// <summary>The token for Consul or Kubernetes.</summary>
    public string Token { get; set; } = "";

    /// <summary>A file with the token, in place of <see cref="Token"/>. It is read for each call.</summary>
    public string TokenFile { get; set; } = "";

    /// <summary>The user in etcd; empty for no authentication.</summary>
    public string Username { get; set; } = "";

    /// <summary>That user's password.</summary>
    public string Password { get; set; } = "";

    /// <summary>The authorities of the provider's certificate, in PEM; empty for those that the computer trusts.</summary>
    public string CaFile { get; set; } = "";

    /// <summary>The certificate that the node presents to the provider; empty for none.</summary>
    public string CertFile { get; set; } = "";

    /// <summary>Its private key in PEM, if it isn't in <see cref="CertFile"/>.</summary>
    public string KeyFile { get; set; } = "";

    internal bool IsOn => Type != "static";

    internal string NamespaceOrDefault => Namespace.Length > 0 ? Namespace : "default";
}
