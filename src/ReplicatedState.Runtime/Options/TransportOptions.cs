namespace ReplicatedState.Runtime.Options;

/// <summary>
/// The <c>transport.*</c> keys that the node itself uses. Keep-alives, connections and compression belong to the transport.
/// </summary>
public sealed record TransportOptions
{
    /// <summary>
    /// The upper limit of <see cref="MaxMessageSize"/>. A node accepts frames of this size from other nodes, whatever its own setting is:
    /// it needs every entry that is in another member's log.
    /// </summary>
    internal const int MessageBytesMax = 256 * 1024 * 1024;

    /// <summary>
    /// <c>transport.max_message_size</c> in bytes, 64 KiB to 256 MiB. No larger command is proposed while any member has this limit. A
    /// command must be 2,048 bytes smaller. Default: 4 MiB.
    /// </summary>
    public int MaxMessageSize { get; init; } = 4 * 1024 * 1024;

    /// <summary>
    /// <c>transport.snapshot_rate</c>: how many bytes of snapshots the node sends per second, to all followers together. 0: no limit.
    /// Default: 64 MiB.
    /// </summary>
    public long SnapshotBytesPerSecond { get; init; } = 64L * 1024 * 1024;

    /// <summary>
    /// The most snapshots that the node sends at once, each to another follower. Further followers wait. Snapshots of up to eight chunks
    /// are counted apart. Default: 2.
    /// </summary>
    public int SnapshotTransfersMax { get; init; } = 2;

    /// <summary>
    /// The size of a snapshot chunk in bytes, at least 1,024. Half of <see cref="MaxMessageSize"/> is used where that is less. Default: 256
    /// KiB.
    /// </summary>
    public int SnapshotChunkBytes { get; init; } = 256 * 1024;

    internal void Validate()
    {
        NodeOptions.Require(
            MaxMessageSize is >= 64 * 1024 and <= MessageBytesMax,
            $"transport.max_message_size is {MaxMessageSize}; it must be between 64 KiB and 256 MiB");
        NodeOptions.Require(SnapshotBytesPerSecond is >= 0 and <= 1L << 40, "transport.snapshot_rate must be between 0 and 1 TiB a second");
        NodeOptions.Require(SnapshotTransfersMax >= 1, "the number of snapshots sent at once must be at least 1");
        NodeOptions.Require(SnapshotChunkBytes >= 1024, $"a piece of a snapshot has {SnapshotChunkBytes} bytes; it must be at least 1024");
    }
}
