namespace ReplicatedState.Storage.ZoneTree;

/// <summary>How many parts the merged segment can afford, and how large they should be at least.</summary>
/// <remarks>
/// A part takes files, blocks while it is made or read, and memory for its first and last row. ZoneTree also searches the list of parts for
/// each row that it rewrites: at a thousand parts, that takes several times as long as the rest of a merge.
/// </remarks>
/// <param name="MergeBytes">The bytes of new rows at which a merge begins. The memory of the parts is in proportion to it.</param>
/// <param name="RowBytes">The size of the row that holds an average byte.</param>
internal readonly record struct PartBudget(long MergeBytes, double RowBytes)
{
    /// <summary>Below the large object heap, which only a full collection frees.</summary>
    public const int BlockBytesMin = 64 * 1024;

    /// <summary>So many parts don't slow a merge down.</summary>
    public const int FewParts = 24;

    private const int ManyParts = 1024;

    /// <summary>The outer rows of a few full parts may take a quarter of the merge's bytes, and those of many an eighth of that.</summary>
    public long FullPartsMax =>
        (long)Math.Clamp(Math.Max(Math.Min(MergeBytes / RowBytes / 8, FewParts), MergeBytes / RowBytes / 64), 1, AllowedByBlocks);

    /// <summary>Full parts, and the smaller ones at the ends of the logs.</summary>
    public long PartsMax => Math.Min(4 * FullPartsMax, AllowedByBlocks);

    /// <summary>The outer rows shouldn't be much of a part, even if all logs are short.</summary>
    public long FullBytesMin => Math.Max(PartBytesMin(MergeBytes), (long)Math.Min(256 * RowBytes, MergeBytes / 2));

    /// <summary>Rewriting a shorter log in each merge is no slower than searching the parts of many such logs.</summary>
    public long LongLogBytesMin => MergeBytes / 16;

    private long AllowedByBlocks => Math.Clamp(MergeBytes / BlockBytesMin, 4 * FewParts, ManyParts);

    /// <summary>
    /// The budget for some logs. Those with the largest rows don't count while their few outer rows fit into memory, so that a little log
    /// of large commands doesn't take the parts of all others.
    /// </summary>
    public static PartBudget For(LiveRows rows, long mergeBytes)
    {
        (double outerBytes, long countedBytes, double weightedBytes) = (0, rows.Bytes, 0);
        foreach (LiveRows.Log log in rows.Logs.OrderByDescending(static log => log.RowBytes))
        {
            outerBytes += Math.Min(log.Bytes, 2 * log.RowBytes) * (1 + (2.0 * log.Bytes / mergeBytes));
            if (weightedBytes == 0 && outerBytes <= mergeBytes / 2 && 2 * (countedBytes - log.Bytes) > rows.Bytes)
                countedBytes -= log.Bytes;
            else
                weightedBytes += (double)log.Bytes * log.RowBytes;
        }

        return new PartBudget(mergeBytes, Math.Max(1, weightedBytes / Math.Max(1, countedBytes)));
    }

    /// <summary>Creating and syncing the files of a part takes about as long as writing this much.</summary>
    public static long PartBytesMin(long mergeBytes) => (mergeBytes / 128) + 1;

    /// <summary>
    /// The size of the blocks of new parts. To read a row, ZoneTree copies its rest again for every block that it spans. A rare large row
    /// may span more of them, because every part allocates whole blocks.
    /// </summary>
    public int BlockBytes(int largestRowBytes) =>
        Math.Max(BlockBytesMin, (int)Math.Clamp(RowBytes / 2, largestRowBytes / 8, largestRowBytes / 2));
}
