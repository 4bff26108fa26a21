using ZoneTree.Options;

namespace ReplicatedState.Storage.ZoneTree;

/// <summary>Makes one merge follow its <see cref="MergePlan"/>. It filters out no row.</summary>
/// <remarks>
/// ZoneTree takes the length of the next part from its options when it ends a part. The filter sees each row just before it is written, so
/// it sets the length for a part that would begin behind that row. After a cut in the wrong place, the next one is right again.
/// </remarks>
internal sealed class PartCutter : IMergeFilter<long, byte[]>
{
    /// <summary>ZoneTree never ends a part that should have one row.</summary>
    private const int RowsMin = 2;

    private readonly LiveRows _rows;
    private readonly MergePlan.Part[] _parts;
    private readonly Dictionary<long, StoredPart> _kept;
    private readonly DiskSegmentOptions _options;
    private readonly Action<long> _onRow;
    private readonly long _plannedRows;
    private long _writtenRows;
    private long _passed;
    private int _current;

    /// <summary>Sets the length of the first part. <paramref name="onRow"/> gets the size of each row that the merge writes.</summary>
    public PartCutter(LiveRows rows, MergePlan plan, DiskSegmentOptions options, Action<long> onRow)
    {
        (_rows, _parts, _options, _onRow) = (rows, [.. plan.Parts], options, onRow);
        options.CompressionBlockSize = plan.BlockBytes;
        _plannedRows = _parts.Select((part, i) => part.Kept is not null ? 0 : part.End - (i == 0 ? 0 : _parts[i - 1].End)).Sum();
        _kept = _parts.Select(static part => part.Kept).OfType<StoredPart>().ToDictionary(static part => part.FirstKey);

        // ZoneTree keeps only parts that are longer than the length with which the merge begins.
        SetLength(_kept.Values.Select(static part => part.Rows - 1).Append(RowsUntilNextCut()).Min());
    }

    /// <summary>The share of the planned rows that the merge has written, from 0 to 1. Any thread.</summary>
    public double Progress => Math.Min(1, (double)Volatile.Read(ref _writtenRows) / Math.Max(1, _plannedRows));

    /// <summary>Whether a kept part begins with this key. Any thread.</summary>
    public bool CanSkipPart(in long firstKey) => _kept.ContainsKey(firstKey);

    /// <inheritdoc/>
    public bool Keep(in long key, in byte[] value)
    {
        _onRow(value.Length);
        Volatile.Write(ref _writtenRows, _writtenRows + 1);
        _passed = key < LogKey.FirstEntry ? _passed + 1 : _rows.CountBefore(key + 1);
        while (_current < _parts.Length && _parts[_current].End <= _passed)
            _current++;
        SetLength(RowsUntilNextCut());
        return true;
    }

    private long RowsUntilNextCut()
    {
        (int next, long start) = (_current, _passed);
        while (next > 0 && next < _parts.Length && _parts[next].Kept is not null && _parts[next - 1].End == start)
            start = _parts[next++].End;
        return next < _parts.Length ? _parts[next].End - start : long.MaxValue;
    }

    /// <summary>ZoneTree draws the length at random between these two.</summary>
    private void SetLength(long rows)
    {
        _options.MinimumRecordCount = (int)Math.Clamp(rows, RowsMin, int.MaxValue);
        _options.MaximumRecordCount = _options.MinimumRecordCount;
    }
}
