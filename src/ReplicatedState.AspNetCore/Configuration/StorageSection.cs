using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.AspNetCore;

/// <summary>Where and how the log is stored: keys <c>storage.*</c>.</summary>
public sealed class StorageSection
{
    /// <summary>The log store: <c>zonetree</c>, the default, <c>journal</c>, <c>postgres</c>, or <c>memory</c> for tests.</summary>
    public string Type { get; set; } = "zonetree";

    /// <summary>The database of the store <c>postgres</c>.</summary>
    public PostgresOptions Postgres { get; } = new();

    /// <summary>The data directory of this node. Only one process at a time can use it. Default: "./data/consensus".</summary>
    public string Path { get; set; } = "./data/consensus";

    /// <summary>
    /// How long a starting node waits for another process that still uses its data directory. Zero, the default: it doesn't wait.
    /// </summary>
    public TimeSpan LockTimeout { get; set; }

    /// <summary>The most operations that share one sync. Default: 1,000.</summary>
    public int MaxBatchSize { get; set; } = 1000;

    /// <summary>
    /// The longest time that writes are added to a batch before it is synced. A single write is synced at once. Default: 10 ms.
    /// </summary>
    public TimeSpan MaxBatchDelay { get; set; } = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// Whether the segments of the log are merged before the node starts. This frees the space of compacted entries and makes the next
    /// start faster, but takes time in proportion to the size of the log. Default: false.
    /// </summary>
    public bool CompactOnStart { get; set; }

    /// <summary>The bytes of entries in the store's writable memory segment at which it is frozen. Default: 8 MiB.</summary>
    public long MemTableSize { get; set; } = 8L * 1024 * 1024;

    /// <summary>
    /// How many segments of that size stay in memory. Beyond that, they are merged to disk, even if no snapshot has made their entries
    /// obsolete. Default: 8.
    /// </summary>
    public int MemTables { get; set; } = 8;

    /// <summary>
    /// Whether entries are synced before they are acknowledged. If false, a power failure may lose acknowledged entries. Terms and votes
    /// are always synced. Default: true.
    /// </summary>
    public bool SyncWrites { get; set; } = true;

    /// <summary>
    /// If fewer bytes than this are free, the node accepts no proposals and no entries. It resumes when one and a half times as much is
    /// free. The threshold is this value or <see cref="LowSpacePercent"/> of the device, whichever is larger, and at most a quarter of the
    /// device. 0: free space isn't checked. Default: 512 MiB.
    /// </summary>
    public long LowSpace { get; set; } = 512L * 1024 * 1024;

    /// <summary>The same threshold as a share of the device, 0 to 25 percent. Default: 5.</summary>
    public int LowSpacePercent { get; set; } = 5;

    /// <summary>
    /// The bytes of a file that reserves space. The node deletes it when space gets low, so that votes, snapshots and compaction have room.
    /// At most an eighth of the threshold is reserved. 0: no reserve. Default: 64 MiB.
    /// </summary>
    public long Reserve { get; set; } = 64L * 1024 * 1024;
}
