using ReplicatedState.Consensus;
using ReplicatedState.Storage.ZoneTree;

namespace ReplicatedState.Storage.Tests.Log;

/// <summary>The plans for gigabytes of logs at the store's default sizes. The merges are only calculated.</summary>
public sealed class MergePlanTests
{
    private const long MergeBytes = 64 << 20;
    private const long CompactionBytes = 16 << 20;
    private const ulong Trailing = 10_000;
    private const int Small = 350;
    private readonly List<GroupLog> _logs = [];
    private List<StoredPart> _stored = [];
    private int _partsMax;

    [Theory]
    [InlineData(8, Small, 1.1)]
    [InlineData(32, Small, 1.1)]
    [InlineData(64, Small, 1.5)]
    [InlineData(256, Small, 6)]
    [InlineData(64, 4200, 5)]
    public void Merges_rewrite_little_of_many_busy_logs(int logs, int rowBytes, double rewritesMax)
    {
        AddLogs(logs);
        Run(merges: 60, _logs, rowBytes);

        Assert.InRange(Run(merges: 60, _logs, rowBytes), 0.5, rewritesMax);
        Assert.InRange(_partsMax, logs, 1024);
    }

    [Theory]
    [InlineData(600)]
    [InlineData(1000)]
    public void Logs_that_are_too_many_for_two_parts_each_share_a_few(int logs)
    {
        AddLogs(logs);

        Run(merges: 60, _logs, Small);

        Assert.InRange(_partsMax, 1, PartBudget.FewParts);
    }

    [Fact]
    public void Many_short_busy_logs_share_a_few_parts()
    {
        AddLogs(256);

        Run(merges: 3, _logs, Small);

        Assert.InRange(_partsMax, 1, PartBudget.FewParts);
    }

    [Fact]
    public void A_busy_log_among_thousands_of_idle_ones_is_merged_without_them()
    {
        AddLogs(2000);
        Run(merges: 90, _logs, Small);
        Run(merges: 1, [_logs[1000]], Small);

        Assert.InRange(Run(merges: 10, [_logs[1000]], Small), 0.01, 1);
    }

    [Theory]
    [InlineData(7, 4, 4 << 20)]
    [InlineData(64, 4, 4 << 20)]
    [InlineData(64, 300, 1 << 20)]
    public void Some_large_entries_do_not_make_merges_rewrite_the_logs_of_small_ones(int log, int entries, int rowBytes)
    {
        AddLogs(65);
        Run(merges: 40, _logs[..64], Small);

        for (int quarter = 0; quarter < 4; quarter++)
        {
            Append(_logs[log], entries / 4, rowBytes);
            Assert.InRange(Run(merges: 1, _logs[..64], Small), 0.5, 4);
        }
    }

    [Fact]
    public void Logs_that_end_with_a_large_entry_get_no_more_parts_than_memory_can_hold()
    {
        AddLogs(300);
        Run(merges: 22, _logs, 600);

        foreach (GroupLog[] finished in _logs.Chunk(50))
        {
            Array.ForEach(finished, static log => Append(log, entries: 1, rowBytes: 1 << 20));
            Merge();
            Assert.InRange(_stored.Sum(static part => part.OuterBytes), 0, MergeBytes);
        }
    }

    [Theory]
    [InlineData(1000, 64 << 10, 4 << 20, 512 << 10)]
    [InlineData(40, 4 << 20, 4 << 20, 2 << 20)]
    [InlineData(40, 100, 100, 64 << 10)]
    public void Blocks_are_as_large_as_the_live_entries_need(int entries, int rowBytes, int lastRowBytes, int blockBytes)
    {
        AddLogs(1);
        Append(_logs[0], entries: 1, rowBytes: 64 << 20);
        _logs[0].Base = new LogPosition(1, 1);
        Append(_logs[0], entries, rowBytes);
        Append(_logs[0], entries: 1, lastRowBytes);

        Assert.Equal(blockBytes, new MergePlan(new LiveRows(ownRows: 3, _logs), [], MergeBytes, freesAll: false).BlockBytes);
    }

    private void AddLogs(int logs)
    {
        for (int slot = 1; slot <= logs; slot++)
            _logs.Add(new GroupLog(new GroupId((uint)slot), slot));
    }

    private static void Append(GroupLog log, long entries, int rowBytes)
    {
        // The average of the sizes needs each entry only where it changes.
        for (; entries > 0 && (int)log.RowBytes != rowBytes; entries--)
            log.OnAppended(log.LastIndex + 1, rowBytes);
        log.LastIndex += (ulong)entries;
        log.OnFrozen();
        log.HasUnmergedRows = true;
    }

    /// <summary>Returns the bytes that the merges write for each byte that is appended.</summary>
    private double Run(int merges, List<GroupLog> busy, int rowBytes)
    {
        long written = 0;
        for (int merge = 0; merge < merges; merge++)
        {
            foreach (GroupLog log in busy)
            {
                Append(log, MergeBytes / busy.Count / rowBytes, rowBytes);

                // Each log has its own limit, so that they are compacted at different times.
                long backlogMax = CompactionBytes + (CompactionBytes * log.Slot / _logs.Count / 2);
                if (((long)(log.LastIndex - log.Base.Index) - (long)Trailing) * rowBytes >= backlogMax)
                    log.Base = new LogPosition(log.LastIndex - Trailing, 1);
            }

            written += Merge();
        }

        return (double)written / merges / MergeBytes;
    }

    private long Merge()
    {
        var rows = new LiveRows(ownRows: 3 * _logs.Count, _logs);
        var plan = new MergePlan(rows, _stored, MergeBytes, freesAll: false);
        (long start, long written) = (0, 0);
        _stored = [];
        foreach ((long end, StoredPart? kept) in plan.Parts)
        {
            (long first, long last) = (KeyOf(start), KeyOf(end - 1));
            LiveRows.Log log = rows.LogOf(last);
            long bytes = rows.BytesBefore(last + 1) - rows.BytesBefore(first);
            _stored.Add(kept ?? new StoredPart(first, last, end - start, bytes, log.RowBytes + (end == log.End ? log.LastRowBytes : 0)));
            written += kept is null ? _stored[^1].Bytes : 0;
            start = end;
        }

        _partsMax = Math.Max(_partsMax, _stored.Count);
        _logs.ForEach(static log => log.HasUnmergedRows = false);
        return written;

        long KeyOf(long row)
        {
            int slot = rows.Logs.TakeWhile(log => log.End <= row).Count();
            return LogKey.Entry(slot, (ulong)(rows.Logs[slot].FirstIndex + row - rows.Logs[slot].Start));
        }
    }
}
