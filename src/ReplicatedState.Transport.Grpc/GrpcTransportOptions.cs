using System.Net;
using System.Net.Security;
using ReplicatedState.Client.Connections;
using ReplicatedState.Transport.Clients;
using ReplicatedState.Transport.Peers;

namespace ReplicatedState.Transport.Grpc;

/// <summary>Options of the gRPC transport. They are read once, when it is created.</summary>
public sealed class GrpcTransportOptions
{
    /// <summary>
    /// The largest command, query or result of a client in bytes (<c>transport.max_message_size</c>). At least 64 KiB. Default: 4 MiB.
    /// </summary>
    public int MaxMessageSize { get; set; } = 4 * 1024 * 1024;

    /// <summary>How long a peer may take to answer a greeting (<c>transport.timeout</c>). At least 10 ms. Default: 10 s.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>Whether idle connections are checked with pings (<c>transport.keep_alive</c>). Default: true.</summary>
    public bool KeepAlive { get; set; } = true;

    /// <summary>
    /// How long a connection is idle before a ping is sent (<c>transport.keep_alive_interval</c>). At least 1 s. Default: 1 s.
    /// </summary>
    public TimeSpan KeepAliveInterval { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long a ping may stay unanswered before the connection is closed (<c>transport.keep_alive_timeout</c>). At least 1 s. Default: 10
    /// s.
    /// </summary>
    public TimeSpan KeepAliveTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>How long opening a connection may take (<c>transport.connection_timeout</c>). Default: 5 s.</summary>
    public TimeSpan ConnectionTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a connection without streams is kept open (<c>transport.idle_timeout</c>). Default: 5 minutes.</summary>
    public TimeSpan IdleTimeout { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Whether the control and bulk lanes share a connection (<c>transport.enable_multiplexing</c>). Snapshots always have a separate one.
    /// Default: true.
    /// </summary>
    public bool EnableMultiplexing { get; set; } = true;

    /// <summary>
    /// Whether messages of the bulk and snapshot lanes are compressed (<c>transport.enable_compression</c>). This affects messages of at
    /// least 1 KiB that become smaller by it. The transport reads compressed messages of peers in either case. Default: false.
    /// </summary>
    public bool EnableCompression { get; set; }

    /// <summary>
    /// The zlib level, 0 to 9 (<c>transport.compression_level</c>): 1 is the fastest, 9 gives the smallest messages, 0 doesn't compress.
    /// Default: 6.
    /// </summary>
    public int CompressionLevel { get; set; } = 6;

    /// <summary>The delay before the first attempt to reopen a lane. It doubles after each failure, with jitter. Default: 100 ms.</summary>
    public TimeSpan ReconnectDelay { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The longest delay between two attempts to open a lane. Default: 2 s, so that a restarted node soon hears from its leader.
    /// </summary>
    public TimeSpan ReconnectDelayMax { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The most bytes that may wait on each lane to a peer; further frames are dropped. At least <see cref="MaxMessageSize"/>. Default: 16
    /// MiB.
    /// </summary>
    public int LaneQueueBytesMax { get; set; } = 16 * 1024 * 1024;

    /// <summary>
    /// The most unanswered calls of one client stream, and as many waiting watches. Further ones are refused as overloaded. Default: 8,192.
    /// </summary>
    public int CallsPerStreamMax { get; set; } = 8192;

    /// <inheritdoc cref="TransportSettings.ReplyBytesMax"/>
    internal long ReplyBytesMax { get; set; } = ReplyStream.UsualBytesMax;

    /// <inheritdoc cref="TransportSettings.AllReplyBytesMax"/>
    internal long AllReplyBytesMax { get; set; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8;

    /// <inheritdoc cref="TransportSettings.ArrivingBytesMax"/>
    internal long ArrivingBytesMax { get; set; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 16;

    /// <summary>
    /// The TLS settings for connections to peers: which certificates to accept and to present. Null, the default: HTTP/2 without TLS.
    /// </summary>
    public SslClientAuthenticationOptions? Tls { get; set; }

    /// <summary>Protects the connections to peers by the node's certificates and token; null for what <see cref="Tls"/> says.</summary>
    internal IPeerSecurity? Security { get; set; }

    /// <summary>The transport to which diallers are sent if they offer it; null for none. The host serves it.</summary>
    internal TransportUpgrade? Announced { get; set; }

    /// <inheritdoc cref="TransportSettings.ClusterId"/>
    internal string? ClusterId { get; set; }

    /// <summary>Checks all values.</summary>
    /// <exception cref="InvalidConfigurationException">A value is invalid; the message names the setting and the valid range.</exception>
    public void Validate()
    {
        RequireAtLeast(MaxMessageSize, 64 * 1024, "transport.max_message_size");
        RequireAtLeast(LaneQueueBytesMax, MaxMessageSize, nameof(LaneQueueBytesMax));
        RequireAtLeast(CallsPerStreamMax, 1, nameof(CallsPerStreamMax));
        if (CompressionLevel is < 0 or > 9)
            throw new InvalidConfigurationException($"transport.compression_level is {CompressionLevel}; it must be 0 to 9.");
        RequireAtLeast(Timeout, TimeSpan.FromMilliseconds(10), "transport.timeout");
        RequireAtLeast(ConnectionTimeout, TimeSpan.FromMilliseconds(1), "transport.connection_timeout");
        RequireAtLeast(IdleTimeout, TimeSpan.Zero, "transport.idle_timeout");
        RequireAtLeast(KeepAliveInterval, TimeSpan.FromSeconds(1), "transport.keep_alive_interval");
        RequireAtLeast(KeepAliveTimeout, TimeSpan.FromSeconds(1), "transport.keep_alive_timeout");
        RequireAtLeast(ReconnectDelay, TimeSpan.FromMilliseconds(1), nameof(ReconnectDelay));
        RequireAtLeast(ReconnectDelayMax, ReconnectDelay, nameof(ReconnectDelayMax));
    }

    internal TransportSettings ToSettings(TimeProvider time) => new()
    {
        MaxMessageSize = MaxMessageSize,
        Timeout = ConnectionSettings.AtMostADay(Timeout),
        EnableMultiplexing = EnableMultiplexing,
        ReconnectDelay = ConnectionSettings.AtMostADay(ReconnectDelay),
        ReconnectDelayMax = ConnectionSettings.AtMostADay(ReconnectDelayMax),
        LaneQueueBytesMax = LaneQueueBytesMax,
        CallsPerStreamMax = CallsPerStreamMax,
        ReplyBytesMax = ReplyBytesMax,
        AllReplyBytesMax = AllReplyBytesMax,
        ArrivingBytesMax = ArrivingBytesMax,
        ClusterId = ClusterId,
        Security = Security,
        CompressionLevel = EnableCompression && CompressionLevel > 0 ? CompressionLevel : null,
        Connections = new ConnectionSettings
        {
            Connect = () => Security?.Connect() ?? new NodeConnector(tls: null),
            Lookup = new HostLookup(Dns.GetHostAddressesAsync, time),
            Tls = Tls,
            ConnectTimeout = ConnectionTimeout,
            IdleTimeout = IdleTimeout,
            MaxAge = Security?.ConnectionMaxAge ?? System.Threading.Timeout.InfiniteTimeSpan,
            KeepAlive = KeepAlive ? (KeepAliveInterval, KeepAliveTimeout) : null,
            ReceivedBytesMax = ConnectionSettings.WithOverhead(MaxMessageSize, FramesMessage.OverheadMax),
            Time = time,
        },
    };

    private static void RequireAtLeast<T>(T value, T least, string name)
        where T : IComparable<T>
    {
        if (value.CompareTo(least) < 0)
            throw new InvalidConfigurationException($"{name} is {value}; it must be at least {least}.");
    }
}
