using ZoneTree.Segments;

namespace ReplicatedState.Storage.ZoneTree;

/// <summary>Describes the parts of the merged segment. A part never changes, so its files are measured only once.</summary>
internal sealed class MergedParts(DiskFileStreamProvider files)
{
    private Dictionary<long, StoredPart> _byId = [];

    /// <summary>The parts, in the order of their keys.</summary>
    public IReadOnlyList<StoredPart> All { get; private set; } = [];

    public long Bytes { get; private set; }

    /// <summary>
    /// The rows that an iterator should read at once, because ZoneTree searches the list of parts for each read. Large rows make the search
    /// negligible, and would take too much memory.
    /// </summary>
    public int ReadAheadRows { get; private set; }

    public static HashSet<string> FilesOf(IDiskSegment<long, byte[]> segment) =>
        [.. segment.GetFiles().Select(static file => file.FileName)];

    /// <summary>Called at the start, and after each merge.</summary>
    public void Read(IDiskSegment<long, byte[]> merged)
    {
        (long[] firstKeys, long[] lastKeys) = (merged.GetFirstKeysOfEveryPart(), merged.GetLastKeysOfEveryPart());
        var all = new StoredPart[firstKeys.Length];
        var byId = new Dictionary<long, StoredPart>(all.Length);
        long start = 0;
        for (int i = 0; i < all.Length; start += all[i++].Rows)
        {
            IDiskSegment<long, byte[]> part = merged.GetPart(i);
            if (!_byId.TryGetValue(part.SegmentId, out all[i]))
            {
                long outerBytes = (long)merged.GetValue(start).Length + merged.GetValue(start + part.Length - 1).Length;
                all[i] = new StoredPart(firstKeys[i], lastKeys[i], part.Length, files.BytesOf(FilesOf(part)), outerBytes);
            }

            byId[part.SegmentId] = all[i];
        }

        (All, Bytes, _byId) = (all, all.Sum(static part => part.Bytes), byId);
        ReadAheadRows = all.Length > PartBudget.FewParts && all.All(static part => part.Bytes / part.Rows <= 16 * 1024) ? 16 : 0;
    }
}
