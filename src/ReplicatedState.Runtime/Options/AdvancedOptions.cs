namespace ReplicatedState.Runtime.Options;

/// <summary>The <c>advanced.*</c> keys. All of them can change while the node runs.</summary>
public sealed record AdvancedOptions
{
    /// <summary>
    /// <c>advanced.enable_auto_snapshot</c>: whether the node takes snapshots by itself. If false, only operators order them, and the log
    /// grows until then. Default: true.
    /// </summary>
    public bool AutoSnapshot { get; init; } = true;

    /// <summary>
    /// <c>advanced.enable_auto_compaction</c>: whether the log is compacted behind each snapshot. If false, only behind those that
    /// operators order. Default: true.
    /// </summary>
    public bool AutoCompaction { get; init; } = true;

    /// <summary>
    /// <c>advanced.compaction_interval</c> in milliseconds: how often the log is also compacted between snapshots, because followers that
    /// needed its oldest entries may have caught up. 0, the default: only behind a new snapshot.
    /// </summary>
    public long CompactionIntervalMs { get; init; }

    /// <summary>
    /// <c>advanced.max_memory_usage</c>: how many bytes of entries, messages and captured states the node keeps in memory before it refuses
    /// commands as overloaded. From four fifths of it on, it caches no entries that are on the disk. Replication and apply go on. The
    /// machines' own states don't count. 0, the default: captured states don't count either, the limit is half of the heap, and applied
    /// entries leave the cache at a quarter.
    /// </summary>
    public long MemoryBytesMax { get; init; }

    /// <summary>
    /// <c>advanced.gc_interval</c> in milliseconds: how often the node frees memory that it keeps for reuse, and looks for maintenance in
    /// the log store. 0, the default: the memory is kept, and the store is maintained after writes.
    /// </summary>
    public long MaintenanceIntervalMs { get; init; }

    /// <summary>
    /// <c>advanced.enable_read_index</c>: whether a leader confirms linearizable queries by a round of heartbeats. If false, it commits an
    /// entry for them instead, which costs a sync on a majority. Default: true.
    /// </summary>
    public bool ReadIndex { get; init; } = true;

    /// <summary>
    /// <c>advanced.enable_quiescence</c>: whether groups without work stop ticking, and share one heartbeat for each peer. Default: true.
    /// </summary>
    public bool Quiescence { get; init; } = true;

    internal void Validate()
    {
        NodeOptions.Require(CompactionIntervalMs >= 0, "advanced.compaction_interval must not be negative");
        NodeOptions.Require(MemoryBytesMax >= 0, "advanced.max_memory_usage must not be negative");
        NodeOptions.Require(MaintenanceIntervalMs >= 0, "advanced.gc_interval must not be negative");
    }
}
