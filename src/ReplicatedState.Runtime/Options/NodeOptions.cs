using ReplicatedState.Runtime.Cursors;

namespace ReplicatedState.Runtime.Options;

/// <summary>The configuration of one node. It is validated when a node is created from it.</summary>
public sealed record NodeOptions
{
    internal const int ShardsMax = 64;
    internal const long UsualResultBacklogBytes = 32 * 1024 * 1024;
    private const int NameLengthMax = 64;

    /// <summary>
    /// <c>node_id</c>: the node's name, 1 to 64 letters, digits, dots, dashes and underscores. Unique in the cluster, and the same for the
    /// life of the data directory.
    /// </summary>
    public required string Name { get; init; }

    /// <summary>
    /// <c>cluster_id</c>: a label that must be the same on all nodes. Default: "default". The cluster's identity is a GUID that is created
    /// when the cluster forms.
    /// </summary>
    public string ClusterLabel { get; init; } = "default";

    /// <summary>The address at which other nodes and gRPC clients reach this node, <c>host:port</c>.</summary>
    public required string PeerAddress { get; init; }

    /// <summary>The address at which HTTP clients reach this node, an absolute URL; empty if there is no HTTP endpoint.</summary>
    public string HttpAddress { get; init; } = "";

    /// <summary><c>advertise_client</c>: host:port for clients that can't reach <see cref="PeerAddress"/>; empty for none.</summary>
    public string ClientAddress { get; init; } = "";

    /// <summary><c>labels</c>: a few short notes about the node, such as its zone. The cluster records them.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Labels { get; init; } = [];

    /// <summary>
    /// <c>peers</c>: the members that form the cluster, including this node. A node uses them to form the cluster, or to find it. Once the
    /// cluster is formed, its own records count. Empty: this node forms a cluster of its own.
    /// </summary>
    public IReadOnlyList<PeerAddress> Peers { get; init; } = [];

    /// <summary>The <c>raft.*</c> keys.</summary>
    public RaftOptions Raft { get; init; } = new();

    /// <summary>The <c>storage.*</c> keys.</summary>
    public StorageOptions Storage { get; init; } = new();

    /// <summary>The <c>transport.*</c> keys.</summary>
    public TransportOptions Transport { get; init; } = new();

    /// <summary>The <c>upgrade.*</c> keys.</summary>
    public UpgradeOptions Upgrade { get; init; } = new();

    /// <summary>The <c>advanced.*</c> keys.</summary>
    public AdvancedOptions Advanced { get; init; } = new();

    /// <summary>The <c>observability.*</c> keys.</summary>
    public TelemetryOptions Telemetry { get; init; } = new();

    /// <summary>
    /// The number of threads that run consensus and state machines, at most 64. 0, the default: one for each machine, up to half the number
    /// of processors, and at least one.
    /// </summary>
    public int Shards { get; init; }

    /// <summary>The processors that the node may use.</summary>
    internal int Processors { get; init; } = Environment.ProcessorCount;

    /// <summary>Whether the node would have one shard even with many machines.</summary>
    internal bool HasFewCores => ShardCountFor(int.MaxValue) == 1;

    /// <summary>
    /// The most client calls that this node handles at once; further calls are refused as overloaded. As many watches may wait besides.
    /// A group with less than 1/64 of this number under way may exceed it, all of them together by an eighth. Default: 16,384.
    /// </summary>
    public int PendingRequestsMax { get; init; } = 16_384;

    /// <summary>The most bytes of large calls that wait at once. A transfer of leadership holds up to one backlog of them.</summary>
    internal long PendingBytesMax => 2 * Math.Clamp(Raft.BacklogBytes, Transport.MaxMessageSize, long.MaxValue / 2);

    /// <summary>
    /// The most bytes of paged results that this node keeps for its clients; a single result may exceed it. Default: 256 MiB.
    /// </summary>
    public long OpenResultBytesMax { get; init; } = CursorLimits.TotalBytesMax;

    /// <summary>The most bytes of large results that the unapplied commands of a group are expected to return.</summary>
    internal long ResultBacklogBytesMax { get; init; } = UsualResultBacklogBytes;

    /// <summary>Whether the host fills the node's address book. Without peers, the node then chooses the founders from it.</summary>
    internal bool UsesDiscovery { get; init; }

    /// <summary><c>discovery.expected_nodes</c>: the number of those founders; 0 if the node only joins.</summary>
    internal int ExpectedNodes { get; init; }

    /// <summary>Lets groups become quiescent as early as they can, whether or not that pays. Simulations set it.</summary>
    internal bool QuiescesEagerly { get; init; }

    /// <summary>The newest behaviour level that the node knows. Tests lower it to simulate a node of an earlier release.</summary>
    internal int KnownBehaviorLevel { get; init; } = BehaviorLevels.Newest;

    /// <summary>
    /// The longest encoded command in bytes: 2,048 less than <see cref="TransportOptions.MaxMessageSize"/>, so that it fits into a frame.
    /// </summary>
    public int CommandBytesMax => CommandBytesOf(Transport.MaxMessageSize);

    /// <summary>
    /// Returns these options with those values of <paramref name="wanted"/> that a running node can take over: when snapshots are taken,
    /// how much of the log is kept, how entries are batched, the rate of snapshots, the encryption key, <see cref="Advanced"/> and
    /// <see cref="Telemetry"/>.
    /// </summary>
    public NodeOptions Adjust(NodeOptions wanted)
    {
        ArgumentNullException.ThrowIfNull(wanted);
        return this with
        {
            Raft = Raft with
            {
                SnapshotIntervalMs = wanted.Raft.SnapshotIntervalMs,
                SnapshotReplayMs = wanted.Raft.SnapshotReplayMs,
                SnapshotThreshold = wanted.Raft.SnapshotThreshold,
                TrailingLogs = wanted.Raft.TrailingLogs,
                MaxAppendEntries = wanted.Raft.MaxAppendEntries,
                ReplicationBatchSize = wanted.Raft.ReplicationBatchSize,
            },
            Transport = Transport with { SnapshotBytesPerSecond = wanted.Transport.SnapshotBytesPerSecond },
            Storage = Storage.Adjust(wanted.Storage),
            Advanced = wanted.Advanced,
            Telemetry = wanted.Telemetry,
        };
    }

    /// <summary>The longest command that fits into a frame of a size.</summary>
    internal static int CommandBytesOf(int messageBytesMax) => messageBytesMax - 2048;

    /// <summary>
    /// <see cref="Shards"/>, with its default and its limit applied. By default the system group has no shard of its own, which would have
    /// its own timer and send its own frames.
    /// </summary>
    internal int ShardCountFor(int machines) =>
        Math.Min(ShardsMax, Shards > 0 ? Shards : Math.Max(1, Math.Min(machines, Processors / 2)));

    /// <summary>Checks all values.</summary>
    /// <exception cref="InvalidConfigurationException">A value is invalid; the message names the key.</exception>
    public void Validate()
    {
        Require(IsName(Name), $"node_id '{Name}' must be 1 to {NameLengthMax} letters, digits, dots, dashes or underscores");
        Require(!string.IsNullOrWhiteSpace(ClusterLabel), "cluster_id must not be empty");
        Require(IsAddress(PeerAddress), $"the advertised address '{PeerAddress}' must be host:port");
        Require(Shards >= 0, "the number of shards must not be negative");
        Require(PendingRequestsMax >= 1, "the number of pending requests must be at least 1");
        Require(OpenResultBytesMax >= 0, "the bytes of open results must not be negative");
        for (int i = 0; i < Peers.Count; i++)
        {
            PeerAddress peer = Peers[i];
            Require(
                IsName(peer.Name),
                $"peers[{i}].id '{peer.Name}' must be 1 to {NameLengthMax} letters, digits, dots, dashes or underscores");
            Require(IsAddress(peer.Address), $"peers[{i}] ('{peer.Name}'): the address '{peer.Address}' must be host:port");
            for (int other = 0; other < i; other++)
            {
                Require(Peers[other].Name != peer.Name, $"peers[{i}] and peers[{other}] have the same id '{peer.Name}'");
                Require(Peers[other].Address != peer.Address, $"peers[{i}] and peers[{other}] have the same address {peer.Address}");
            }
        }

        Raft.Validate();
        Storage.Validate();
        Transport.Validate();
        Advanced.Validate();
    }

    internal static void Require(bool condition, string sentence)
    {
        if (!condition)
            throw new InvalidConfigurationException($"Invalid configuration: {sentence}.");
    }

    internal static bool IsName(string? name) =>
        name is { Length: >= 1 and <= NameLengthMax } && name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_');

    /// <summary>Whether a text has the form <c>host:port</c>.</summary>
    internal static bool IsAddress(string? address)
    {
        int colon = address?.LastIndexOf(':') ?? -1;
        return colon > 0 && ushort.TryParse(address.AsSpan(colon + 1), out ushort port) && port > 0;
    }
}
