namespace ReplicatedState.Storage.ZoneTree;

/// <summary>The sizes that a <see cref="ZoneTreeLogStore"/> uses. The defaults suit a server; tests use smaller values.</summary>
public sealed record ZoneTreeLogStoreOptions
{
    /// <summary>
    /// The bytes of records in the writable memory segment at which it is frozen. Records that aren't merged yet are read again at every
    /// start: 64 MiB take about a quarter of a second. Default: 8 MiB.
    /// </summary>
    public long SegmentBytes { get; init; } = 8L * 1024 * 1024;

    /// <summary>
    /// The bytes of frozen segments at which they are merged to disk, even if no compaction has deleted their entries. Writes wait for
    /// a merge during which as much again was written. Default: 64 MiB.
    /// </summary>
    public long FrozenBytesMax { get; init; } = 64L * 1024 * 1024;

    /// <summary>The size in bytes at which the journal starts a new file. Default: 64 MiB.</summary>
    public long JournalFileBytes { get; init; } = 64L * 1024 * 1024;

    /// <summary>
    /// How many bytes of zeros are written ahead of the journal's data. So a sync finds the file's size unchanged, and the file system
    /// needn't commit its own journal. None are written while syncs cover a quarter of this or more. Default: 1 MiB.
    /// </summary>
    public int ZeroFillBytes { get; init; } = 1024 * 1024;

    /// <summary>The largest block of the journal in bytes. This is also the size of its mapped tail. Default: 256 KiB.</summary>
    public int BlockBytes { get; init; } = 256 * 1024;

    /// <summary>
    /// Whether opening the store first merges all segments into one. This frees the space of compacted entries at once. Default: false.
    /// </summary>
    public bool MergeOnOpen { get; init; }

    /// <summary>
    /// Whether a merge runs on its own thread, so that it doesn't delay syncs. Simulations turn it off:
    /// <see cref="ZoneTreeLogStore.Maintain"/> then merges on the caller's thread. Default: true.
    /// </summary>
    public bool MergeOnOwnThread { get; init; } = true;
}
