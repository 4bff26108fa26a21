namespace ReplicatedState.Runtime.Storage;

/// <summary>The sizes that a <see cref="JournalLogStore"/> uses. The defaults suit a server; tests make them small.</summary>
public sealed record JournalLogStoreOptions
{
    /// <summary>
    /// The bytes after which a new segment is begun. The batch that exceeds them is still written to the old segment. Compaction frees
    /// space by whole segments.
    /// </summary>
    public long SegmentBytes { get; init; } = 64L * 1024 * 1024;

    /// <summary>
    /// How far ahead a segment is filled with zeros, so that a sync finds the file's size unchanged and needn't commit the file system's
    /// own journal. None are written while syncs cover a quarter of <see cref="GatheredBytesMax"/> or more.
    /// </summary>
    public int ZeroFillBytes { get; init; } = 4 * 1024 * 1024;

    /// <summary>The bytes gathered in memory from which on they are written without waiting for the sync.</summary>
    public int GatheredBytesMax { get; init; } = 1024 * 1024;

    /// <summary>
    /// Whether a file names the newest segment, so that its loss is refused. With it, the store also reuses the files of up to two dropped
    /// segments, which need no zeros. <c>storage.type: journal</c> sets it. Default: false, because releases without this option refuse a
    /// directory with that file. Once the file exists, the option is always in effect.
    /// </summary>
    public bool RecordsNewestSegment { get; init; }
}
