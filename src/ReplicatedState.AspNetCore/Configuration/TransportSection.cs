namespace ReplicatedState.AspNetCore;

/// <summary>How nodes communicate with each other: keys <c>transport.*</c>.</summary>
public sealed class TransportSection
{
    /// <summary>
    /// The transport over which peers and clients are asked to reach this node: <c>grpc</c> or <c>tcp</c>. Default: <c>grpc</c>.
    /// </summary>
    public string Type { get; set; } = "grpc";

    /// <summary>
    /// The largest frame in bytes, 64 KiB to 256 MiB. A command that doesn't fit is refused before it is proposed. Default: 4 MiB.
    /// </summary>
    public int MaxMessageSize { get; set; } = 4 * 1024 * 1024;

    /// <summary>The longest time that a single call may take; at least the heartbeat interval. Default: 10 s.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>Whether idle connections are checked with pings. Default: true.</summary>
    public bool KeepAlive { get; set; } = true;

    /// <summary>How long a connection is idle before a ping is sent; at least 1 s. Default: 1 s.</summary>
    public TimeSpan KeepAliveInterval { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>How long a ping may stay unanswered before the connection is closed; at least 1 s. Default: 10 s.</summary>
    public TimeSpan KeepAliveTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>The most connections that the peer endpoint accepts; at least three per peer. Default: 100.</summary>
    public int MaxConnections { get; set; } = 100;

    /// <summary>The longest time that connecting to a node may take. Default: 5 s.</summary>
    public TimeSpan ConnectionTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a connection without streams is kept open. Default: 5 minutes.</summary>
    public TimeSpan IdleTimeout { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>How many bytes of snapshots the node sends per second, to all followers together. 0: no limit. Default: 64 MiB.</summary>
    public long SnapshotRate { get; set; } = 64L * 1024 * 1024;

    /// <summary>
    /// Whether heartbeats and entries share one connection to each node. Snapshots always have a separate one. Default: true.
    /// </summary>
    public bool EnableMultiplexing { get; set; } = true;

    /// <summary>
    /// Whether entries and snapshots to other nodes are compressed (deflate). This affects messages of at least 1 KiB that become smaller
    /// by it, never votes and heartbeats. On a fast network, it costs more CPU time than it saves. Default: false.
    /// </summary>
    public bool EnableCompression { get; set; }

    /// <summary>The zlib level, 0 to 9: 1 is the fastest, 9 gives the smallest messages, 0 doesn't compress. Default: 6.</summary>
    public int CompressionLevel { get; set; } = 6;
}
