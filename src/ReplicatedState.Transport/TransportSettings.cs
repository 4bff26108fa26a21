using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Wire;
using ReplicatedState.Transport.Peers;

namespace ReplicatedState.Transport;

/// <summary>The settings of a node's lanes and client streams, on every transport.</summary>
internal sealed record TransportSettings
{
    private const int FrameSizeLeast = 256 * 1024 * 1024;

    /// <summary>The largest command, query or result of a client, in bytes.</summary>
    public required int MaxMessageSize { get; init; }

    /// <summary>
    /// The largest frame between nodes. It doesn't depend on a lower <see cref="MaxMessageSize"/>, because entries that are in the log
    /// already must be replicated.
    /// </summary>
    public int FrameSizeMax => Math.Max(MaxMessageSize, FrameSizeLeast);

    /// <summary>The largest message of a client, with the fields around its call.</summary>
    public int ClientMessageBytesMax => ConnectionSettings.WithOverhead(MaxMessageSize, ClientRequestCodec.OverheadMax);

    /// <summary>How long the other end may take to send or answer a greeting.</summary>
    public required TimeSpan Timeout { get; init; }

    /// <summary>Whether the control and bulk lanes share a connection, where the transport can do that.</summary>
    public required bool EnableMultiplexing { get; init; }

    /// <summary>The zlib level of the bulk and snapshot lanes; null for no compression.</summary>
    public required int? CompressionLevel { get; init; }

    public required TimeSpan ReconnectDelay { get; init; }

    public required TimeSpan ReconnectDelayMax { get; init; }

    public required int LaneQueueBytesMax { get; init; }

    public required int CallsPerStreamMax { get; init; }

    /// <summary>The bytes of replies that may wait for one client stream.</summary>
    public required long ReplyBytesMax { get; init; }

    /// <summary>The same for all client streams together.</summary>
    public required long AllReplyBytesMax { get; init; }

    /// <summary>The bytes of clients' long messages that are read at once.</summary>
    public required long ArrivingBytesMax { get; init; }

    /// <summary>The <c>cluster_id</c> that clients are told; null for none.</summary>
    public string? ClusterId { get; init; }

    public required IPeerSecurity? Security { get; init; }

    public required ConnectionSettings Connections { get; init; }
}
