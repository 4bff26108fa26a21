using ReplicatedState.Client;

namespace ReplicatedState.AspNetCore;

/// <summary>The configuration of a node: the section <c>consensus</c>, environment variables <c>CONSENSUS_…</c>, or code.</summary>
/// <remarks>
/// The configuration is read when the host is built, and again when a file changes. Values set in code take precedence over the
/// environment, which takes precedence over files. <c>docs/configuration.md</c> describes every key, and which of them change a running
/// node; its name there is the property's name in snake case.
/// </remarks>
public sealed class ConsensusOptions
{
    /// <summary>
    /// The node's name: 1 to 64 letters, digits, dots, underscores and dashes; unique in the cluster. Only a node without peers may omit
    /// it, and is then called "node-1".
    /// </summary>
    public string NodeId { get; set; } = "";

    /// <summary>The cluster's label. Nodes with different labels refuse each other. Default: "default".</summary>
    public string ClusterId { get; set; } = "default";

    /// <summary>
    /// The IP address on which the node listens for peers and gRPC clients. Empty, the default: all interfaces, or loopback if all peers
    /// are on this computer or there are none.
    /// </summary>
    public string BindAddr { get; set; } = "";

    /// <summary>
    /// The port on which the node listens for peers and gRPC clients, by HTTP/2 without TLS. 0, the default: the port in the node's own
    /// entry of <see cref="Peers"/>, or else 7000.
    /// </summary>
    public int BindPort { get; set; }

    /// <summary>
    /// The host name or IP address at which peers and clients reach the node. Empty, the default: the one in the node's own entry of
    /// <see cref="Peers"/>, or else <see cref="BindAddr"/>.
    /// </summary>
    public string AdvertiseAddr { get; set; } = "";

    /// <summary>
    /// The port at which peers and clients reach the node. 0, the default: the one in the node's own entry of <see cref="Peers"/>, or else
    /// <see cref="BindPort"/>.
    /// </summary>
    public int AdvertisePort { get; set; }

    /// <summary>
    /// The IP address on which the node serves its status, its health and the application's own routes. Ignored if the application sets its
    /// own URLs. Default: 127.0.0.1.
    /// </summary>
    public string HttpAddr { get; set; } = "127.0.0.1";

    /// <summary>
    /// The port for the status, the health and the application's own routes; 0: no HTTP endpoint. Ignored if the application sets its own
    /// URLs. Default: 8080.
    /// </summary>
    public int HttpPort { get; set; } = 8080;

    /// <summary>
    /// The host and port at which others reach the HTTP endpoint, <c>host:port</c>. Empty, the default: the advertised host with
    /// <see cref="HttpPort"/>.
    /// </summary>
    public string AdvertiseHttp { get; set; } = "";

    /// <summary>
    /// The <c>host:port</c> at which typed clients reach this node through a port mapping, or any node through a load balancer. Empty, the
    /// default: clients use the address for peers.
    /// </summary>
    public string AdvertiseClient { get; set; } = "";

    /// <summary>Up to 32 notes about this node, for the status. <see cref="ElectionSection.PreferredZones"/> reads <c>zone</c>.</summary>
    public IDictionary<string, string> Labels { get; } = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// All founding members, including this node. They are used once, to form the cluster; after that, the members in the log count. Empty,
    /// the default: a cluster of this node alone.
    /// </summary>
    public IList<PeerEntry> Peers { get; } = [];

    /// <summary>
    /// Whether a node without <see cref="Peers"/> and without data may form a cluster of its own: <c>auto</c> or <c>never</c>. Set
    /// <c>never</c> in deployments, so that a node whose configuration isn't found doesn't start. Default: <c>auto</c>.
    /// </summary>
    public string Bootstrap { get; set; } = "auto";

    /// <summary>
    /// Whether a machine version is activated as soon as the binaries of all members support it. If false, an operator activates it
    /// (<c>IClusterAdmin.ActivateVersionAsync</c>). Until then, every node can go back to its earlier binary. Null, the default: true in
    /// the environment Development, otherwise false.
    /// </summary>
    public bool? UpgradeAutoActivate { get; set; }

    /// <summary>How nodes find each other's addresses.</summary>
    public DiscoverySection Discovery { get; } = new();

    /// <summary>Timing, batching and log retention.</summary>
    public RaftSection Raft { get; } = new();

    /// <summary>Which nodes may lead, and which are preferred.</summary>
    public ElectionSection Election { get; } = new();

    /// <summary>Settings that few applications need.</summary>
    public AdvancedSection Advanced { get; } = new();

    /// <summary>Where and how the log is stored.</summary>
    public StorageSection Storage { get; } = new();

    /// <summary>Backups on a schedule.</summary>
    public BackupSection Backup { get; } = new();

    /// <summary>How connections are protected, and how nodes recognise each other.</summary>
    public SecuritySection Security { get; } = new();

    /// <summary>Who may call the node.</summary>
    public AdminApiSection AdminApi { get; } = new();

    /// <summary>When and how often the clients in this process retry their calls: keys <c>resilience.*</c>.</summary>
    public ResilienceOptions Resilience { get; } = new();

    /// <summary>How nodes communicate with each other.</summary>
    public TransportSection Transport { get; } = new();

    /// <summary>Metrics, traces and logs.</summary>
    public ObservabilitySection Observability { get; } = new();

    /// <summary>How the node checks itself.</summary>
    public HealthSection Health { get; } = new();

    /// <summary>Which events of the cluster the application gets.</summary>
    public EventsSection Events { get; } = new();

    /// <summary>Whether the node learns of all other nodes by discovery.</summary>
    internal bool DiscoversPeers => Discovery.IsOn && Peers.Count == 0;

    /// <summary>How many other nodes the configuration suggests. With discovery there is at least one.</summary>
    internal int OtherNodes => DiscoversPeers ? Math.Max(1, Discovery.ExpectedNodes - 1) : Math.Max(0, Peers.Count - 1);

    /// <summary>The processors that the node may use. Tests on small computers pretend to have more.</summary>
    internal int Processors { get; set; } = Environment.ProcessorCount;
}
