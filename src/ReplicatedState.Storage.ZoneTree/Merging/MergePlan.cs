namespace ReplicatedState.Storage.ZoneTree;

/// <summary>Chooses the parts of the merged segment that a merge keeps as they are, and where it cuts the rest into new ones.</summary>
/// <remarks>
/// ZoneTree can keep a part that no new row touches, and drops a compacted one without reading it. So a log gets parts of its own, and most
/// of its entries are merged only once. The plan raises the size of a part until they fit the <see cref="PartBudget"/>: small neighbours
/// are joined, and short logs share parts. A plan that doesn't fit the rows costs time, but no data.
/// </remarks>
internal sealed class MergePlan
{
    /// <summary>ZoneTree keeps only parts that are longer than the first new one, and can't end that before its second row.</summary>
    private const int KeptRowsMin = 3;

    private readonly LiveRows _rows;
    private readonly PartBudget _budget;
    private readonly List<StoredPart> _usable;
    private readonly Dictionary<(long Start, long End), StoredPart> _usableByRows = [];
    private readonly List<Part> _parts = [];

    /// <summary>A part of this size isn't joined with others.</summary>
    private long _fullBytes;

    /// <param name="rows">What the merge will leave.</param>
    /// <param name="stored">The present parts, in order.</param>
    /// <param name="mergeBytes">The bytes of new rows at which a merge begins.</param>
    /// <param name="freesAll">Whether a single compacted entry is a reason to rewrite its part.</param>
    public MergePlan(LiveRows rows, IEnumerable<StoredPart> stored, long mergeBytes, bool freesAll)
    {
        _rows = rows;
        _usable = [.. stored.Where(part => IsUsable(part, freesAll))];
        _usable.ForEach(part => _usableByRows.TryAdd((StartOf(part), EndOf(part)), part));
        _budget = PartBudget.For(rows, mergeBytes);
        long allBytes = Math.Max(rows.Bytes, _usable.Sum(BytesOf));
        Cut(Math.Max(_budget.FullBytesMin, allBytes / _budget.FullPartsMax) + 1);
        while (!FitsBudget(allBytes))
            Cut(_fullBytes + (_fullBytes / 2));
    }

    /// <summary>The parts after the merge, in order.</summary>
    public IReadOnlyList<Part> Parts => _parts;

    /// <inheritdoc cref="PartBudget.BlockBytes"/>
    public int BlockBytes => _budget.BlockBytes(_rows.LargeRowBytes);

    /// <summary>Less isn't worth a part of its own. It is below a full part, so growing logs keep their parts.</summary>
    private long SmallBytes => Math.Max(PartBudget.PartBytesMin(_budget.MergeBytes), _fullBytes / 4);

    private long Planned => _parts.Count == 0 ? 0 : _parts[^1].End;

    private bool FitsBudget(long allBytes)
    {
        // A written log gains from a part of its own only if the next merge has room for a second one.
        long[] written = [.. _rows.Logs.Where(static log => log.IsWritten).Select(static log => log.Bytes)];
        if (Math.Max(_parts.Count, 2 * written.Count(bytes => bytes >= SmallBytes)) > _budget.PartsMax)
            return false;

        // Each merge rewrites the short ones, which many parts make slower.
        long shortBytes = written.Where(bytes => bytes < Math.Max(2 * SmallBytes, _budget.LongLogBytesMin)).Sum();
        return _parts.Count <= PartBudget.FewParts || (shortBytes <= allBytes / 4 && _parts.Sum(OuterBytesOf) <= _budget.MergeBytes);
    }

    /// <summary>The large rows that a log's average hides. Of a new part, only a row that ends its log is known.</summary>
    private long OuterBytesOf(Part part) => part.Kept is { } kept
        ? Math.Max(kept.OuterBytes, 2 * kept.Bytes / kept.Rows)
        : _rows.LogsBetween(part.End - 1, part.End).Sum(log => log.End == part.End ? log.LastRowBytes : 0L);

    private long StartOf(StoredPart part) => _rows.CountBefore(part.FirstKey);

    private long EndOf(StoredPart part) => _rows.CountBefore(part.LastKey + 1);

    /// <summary>The size of the live rows. The files tell if they are larger than the average of their log.</summary>
    private long BytesOf(StoredPart part) => Math.Max(
        _rows.BytesBefore(part.LastKey + 1) - _rows.BytesBefore(part.FirstKey), part.Bytes / part.Rows * (EndOf(part) - StartOf(part)));

    /// <summary>
    /// A part of several logs must be unchanged. Another may begin with compacted entries, until they are half of it: otherwise each merge
    /// would rewrite the oldest part of a busy log.
    /// </summary>
    private bool IsUsable(StoredPart part, bool freesAll)
    {
        if (part.FirstKey < LogKey.FirstEntry || part.Rows < KeptRowsMin)
            return false;
        long live = EndOf(part) - StartOf(part);
        return freesAll || LogKey.SlotOf(part.FirstKey) != LogKey.SlotOf(part.LastKey) ? live == part.Rows : 2 * live > part.Rows;
    }

    private void Cut(long fullBytes)
    {
        _fullBytes = fullBytes;
        _parts.Clear();
        foreach (StoredPart kept in WithoutJoined(_usable.Where(part => BytesOf(part) >= SmallBytes)))
        {
            CutUpTo(StartOf(kept));
            CutAt(EndOf(kept));
        }

        CutUpTo(_rows.Count);
    }

    /// <summary>
    /// Leaves out the parts that are joined with the rows that are written behind them. A part waits until those have half its size, so
    /// an entry is rewritten only a few times before its part is full.
    /// </summary>
    private Stack<StoredPart> WithoutJoined(IEnumerable<StoredPart> parts)
    {
        var kept = new Stack<StoredPart>();
        foreach (StoredPart part in parts.Reverse())
        {
            LiveRows.Log log = _rows.LogOf(part.LastKey);
            long rewrittenUpTo = kept.TryPeek(out StoredPart next) ? Math.Min(StartOf(next), log.End) : log.End;
            long following = (rewrittenUpTo - EndOf(part)) * log.RowBytes;
            long fullBytes = Math.Max(_fullBytes, (_budget with { RowBytes = log.RowBytes }).FullBytesMin);
            if (Math.Max(BytesOf(part), following) >= fullBytes || BytesOf(part) > 2 * following)
                kept.Push(part);
        }

        return kept;
    }

    /// <summary>Divides the rows between the planned ones and a number into new parts.</summary>
    private void CutUpTo(long limit)
    {
        long sharedBytes = 0;
        foreach (LiveRows.Log log in _rows.LogsBetween(Planned, limit))
        {
            (long start, long end) = (Math.Max(log.Start, Planned), Math.Min(log.End, limit));
            if (start >= end)
                continue;
            long bytes = (end - start) * log.RowBytes;
            if (log.Bytes >= SmallBytes && log.End - log.Start >= KeptRowsMin)
            {
                long pieces = Math.Max(1, bytes / Math.Max(_fullBytes, (_budget.MergeBytes / 2) + 1));
                for (long piece = 0; piece <= pieces; piece++)
                    CutAt(start + ((end - start) * piece / pieces));
                sharedBytes = 0;
            }
            else if ((sharedBytes += bytes) >= _fullBytes)
            {
                CutAt(end);
                sharedBytes = 0;
            }
        }

        CutAt(limit);
    }

    /// <summary>Plans the next part. It is kept if it exists already, also a small one that has no neighbour to join.</summary>
    private void CutAt(long end)
    {
        if (end <= Planned)
            return;
        bool exists = _usableByRows.TryGetValue((Planned, end), out StoredPart same);

        // ZoneTree can't end a part of one row, such as the entry of a new term in an idle log. It would rewrite the kept part behind it.
        if (exists && _parts is [.., var before, var last] && last.End - before.End == 1)
            _parts.RemoveAt(_parts.Count - 2);
        _parts.Add(new Part(end, exists ? same : null));
    }

    /// <summary>A part that ends before the live row number <paramref name="End"/>. It is new unless <paramref name="Kept"/>.</summary>
    public readonly record struct Part(long End, StoredPart? Kept);
}
