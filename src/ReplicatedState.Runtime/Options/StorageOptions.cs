using ReplicatedState.Runtime.Encryption;

namespace ReplicatedState.Runtime.Options;

/// <summary>The <c>storage.*</c> keys that the node itself uses. The host that creates the node chooses the log store.</summary>
public sealed record StorageOptions
{
    /// <summary>
    /// <c>storage.path</c>: the data directory. The node locks it, so that no other process uses it. Default: "./data/consensus".
    /// </summary>
    public string Path { get; init; } = "./data/consensus";

    /// <summary>
    /// <c>storage.sync_writes</c>: whether entries are synced before they are acknowledged. If false, a power failure may lose acknowledged
    /// entries. Terms and votes are always synced. Default: true.
    /// </summary>
    public bool SyncWrites { get; init; } = true;

    /// <summary><c>storage.max_batch_size</c>: the most operations that share one sync. Default: 1,000.</summary>
    public int MaxBatchSize { get; init; } = 1000;

    /// <summary>
    /// <c>storage.max_batch_delay</c> in microseconds: when writing a batch takes longer than this, it is synced, so that a few large
    /// operations don't delay the first of them. The node never waits for more operations: a batch consists of those that arrived during
    /// the previous sync. Default: 10,000.
    /// </summary>
    public long MaxBatchDelayUs { get; init; } = 10_000;

    /// <summary>
    /// <c>storage.low_space</c>: if fewer bytes than this are free, the node accepts no proposals and no entries. It resumes when one and a
    /// half times as much is free. The threshold is this value or <see cref="LowSpacePercent"/> of the device, whichever is larger, and at
    /// most a quarter of the device. 0: free space isn't checked. Default: 512 MiB.
    /// </summary>
    public long LowSpaceBytes { get; init; } = 512L * 1024 * 1024;

    /// <summary><c>storage.low_space_percent</c>: the same threshold as a share of the device, 0 to 25 percent. Default: 5.</summary>
    public int LowSpacePercent { get; init; } = 5;

    /// <summary>
    /// <c>storage.reserve</c>: the size in bytes of a file that reserves space. The node deletes it when space gets low, so that votes,
    /// snapshots and compaction have room. At most an eighth of the low-space threshold is reserved. 0: no reserve. Default: 64 MiB.
    /// </summary>
    public long ReserveBytes { get; init; } = 64L * 1024 * 1024;

    /// <summary>How often the node checks the free space, in milliseconds. Default: 1,000.</summary>
    public int SpaceCheckIntervalMs { get; init; } = 1000;

    /// <summary>
    /// <c>security.encryption_key</c>: the master key for the log, the snapshots and backups. A node that has plain data encrypts it when
    /// it starts. Null, the default: no encryption.
    /// </summary>
    public EncryptionKey? EncryptionKey { get; init; }

    /// <summary><c>security.previous_encryption_key</c>: the key that the data may still have when the node starts.</summary>
    public EncryptionKey? PreviousEncryptionKey { get; init; }

    internal EncryptionKey[] MasterKeys =>
        EncryptionKey is null ? [] : PreviousEncryptionKey is null ? [EncryptionKey] : [EncryptionKey, PreviousEncryptionKey];

    /// <summary>A running node can change its key, but can't begin or end to encrypt.</summary>
    internal StorageOptions Adjust(StorageOptions wanted) => EncryptionKey is null || wanted.EncryptionKey is null
        ? this
        : this with { EncryptionKey = wanted.EncryptionKey, PreviousEncryptionKey = wanted.PreviousEncryptionKey };

    internal void Validate()
    {
        NodeOptions.Require(!string.IsNullOrWhiteSpace(Path), "storage.path must not be empty");
        NodeOptions.Require(MaxBatchSize >= 1, "storage.max_batch_size must be at least 1");
        NodeOptions.Require(MaxBatchDelayUs >= 1, "storage.max_batch_delay must be positive");
        NodeOptions.Require(LowSpaceBytes >= 0, "storage.low_space must not be negative");
        NodeOptions.Require(
            LowSpacePercent is >= 0 and <= 25, $"storage.low_space_percent is {LowSpacePercent}; it must be between 0 and 25");
        NodeOptions.Require(ReserveBytes >= 0, "storage.reserve must not be negative");
        NodeOptions.Require(SpaceCheckIntervalMs >= 1, "the interval of the space check must be at least 1 ms");
    }
}
