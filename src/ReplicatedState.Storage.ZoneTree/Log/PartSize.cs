namespace ReplicatedState.Storage.ZoneTree;

/// <summary>Chooses how many rows a part of the merged segment has.</summary>
/// <remarks>
/// A merge keeps the parts that no new row touches. It rewrites the first one, which has the store's own rows, and the one at the end of
/// each written log. So small parts make merges cheap. But each part holds open files, and its first and last row stay in memory.
/// </remarks>
internal static class PartSize
{
    /// <summary>The smallest part that ZoneTree supports.</summary>
    private const int RowsMin = 1000;
    private const int PartsMax = 32;

    /// <summary>The least rows of a part that a merge keeps. ZoneTree cuts parts at random, between this size and twice as much.</summary>
    /// <param name="entries">The entries of all logs.</param>
    /// <param name="rowBytes">The average size of the new rows.</param>
    /// <param name="mergeBytes">The bytes of new rows at which a merge begins.</param>
    public static int RowsOf(long entries, long rowBytes, long mergeBytes)
    {
        long rowsOfMerge = mergeBytes / rowBytes;
        long parts = Math.Clamp(rowsOfMerge / 8, 1, PartsMax); // their outer rows take at most a quarter of a merge's memory
        return (int)Math.Clamp(Math.Max(rowsOfMerge / 2, entries / parts), RowsMin, int.MaxValue / 2);
    }
}
