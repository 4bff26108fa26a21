using ReplicatedState.Storage.ZoneTree;

namespace ReplicatedState.Storage.Tests.Log;

/// <summary>What merges cost in written bytes, files and space. An entry of 1 000 bytes stands for a command of a megabyte.</summary>
public sealed class ZoneTreeRewriteTests : IDisposable
{
    private const int Trailing = 4000;
    private readonly MergedLogs _logs = new();

    public void Dispose() => _logs.Dispose();

    [Fact]
    public void Entries_of_a_group_that_is_newer_than_the_plan_of_a_merge_come_last() =>
        Assert.Equal(3, new LiveRows(ownRows: 3, logs: []).CountBefore(LogKey.Entry(slot: 1, index: 7)));

    [Theory]
    [InlineData(20, 1, 1, 20)]
    [InlineData(200, 1.2, 1.5, 40)]
    [InlineData(1000, 3.5, 5, 16)]
    [InlineData(4000, 20, 35, 5)] // the outer rows of more parts would take too much memory
    public void A_busy_log_has_few_parts_and_merges_keep_most_of_them(int bytes, double growingMax, double steadyMax, int partsMax)
    {
        _logs.Add(group: 0, entries: 5, bytes: 20);

        double growing = _logs.RewritesOf(() => Run(group: 1, bytes, Trailing));
        double steady = _logs.RewritesOf(() => Run(group: 1, bytes, Trailing));

        Assert.InRange(growing, 0.5, growingMax);
        Assert.InRange(steady, 0.5, steadyMax);
        Assert.InRange(_logs.PartsMax, 2, partsMax);
        _logs.AssertWhole();
    }

    [Theory]
    [InlineData(1U, false)]
    [InlineData(3U, false)]
    [InlineData(1U, true)]
    public void The_log_of_an_idle_machine_is_not_rewritten(uint busy, bool restarts)
    {
        _logs.Add(group: 1, entries: 1, bytes: 20);
        _logs.Add(group: 2, entries: 500, bytes: 1000);
        Run(busy, bytes: 20, trailing: 100);
        if (restarts)
            _logs.Reopen();

        Assert.InRange(_logs.RewritesOf(() => Run(busy, bytes: 20, trailing: 100)), 0.01, 0.5);
        _logs.AssertWhole();
    }

    [Fact]
    public void Short_logs_share_parts_that_stay_while_another_log_is_written()
    {
        for (uint group = 0; group < 200; group++)
            _logs.Add(group, entries: 20, bytes: 200);
        Run(group: 100, bytes: 200, trailing: 1000);

        Assert.InRange(_logs.RewritesOf(() => Run(group: 100, bytes: 200, trailing: 1000)), 0.5, 2);
        Assert.InRange(_logs.PartsMax, 2, 48);
        _logs.AssertWhole();
    }

    [Theory]
    [InlineData(8, 4, 48)]
    [InlineData(40, 7, 96)]
    [InlineData(100, 20, 24)] // each merge rewrites these short logs
    public void Many_busy_logs_have_a_limited_number_of_parts(int logs, double rewritesMax, int partsMax)
    {
        double rewrites = _logs.RewritesOf(() =>
        {
            for (int i = 0; i < 3 * Trailing / 2; i++)
            {
                _logs.Add((uint)(i % logs), entries: 2, bytes: 200);
                if (i / logs % 10 == 0)
                    _logs.CompactTo((uint)(i % logs), Trailing / logs);
            }
        });

        Assert.InRange(rewrites, 0.5, rewritesMax);
        Assert.InRange(_logs.PartsMax, 2, partsMax);
        _logs.AssertWhole();
    }

    [Fact]
    public void A_single_entry_behind_an_idle_log_does_not_make_merges_rewrite_the_next_log()
    {
        _logs.Add(group: 1, entries: 55, bytes: 1000);
        Run(group: 2, bytes: 200, Trailing);
        double before = _logs.RewritesOf(() => Run(group: 2, bytes: 200, Trailing));

        _logs.Add(group: 1, entries: 1, bytes: 1);
        Run(group: 2, bytes: 200, Trailing);

        Assert.InRange(_logs.RewritesOf(() => Run(group: 2, bytes: 200, Trailing)), 0.5, 1.2 * before);
        _logs.AssertWhole();
    }

    [Fact]
    public void Large_entries_behind_many_small_ones_are_not_rewritten_by_every_merge()
    {
        _logs.Add(group: 1, entries: 20_000, bytes: 8);

        Assert.InRange(_logs.RewritesOf(() => _logs.Add(group: 1, entries: 500, bytes: 4000)), 0.5, 3);
        Assert.InRange(_logs.PartsMax, 2, 48);
        _logs.AssertWhole();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_merge_at_the_start_frees_every_compacted_entry(bool hasMergedSince)
    {
        _logs.Add(group: 1, entries: 500, bytes: 1000);
        _logs.Reopen(merges: true);
        _logs.CompactTo(group: 1, entries: 495);
        if (hasMergedSince)
            _logs.Add(group: 1, entries: 1, bytes: MergedLogs.MergeBytes); // leaves no row in memory
        long before = _logs.MergedBytes;

        _logs.Reopen(merges: true);

        Assert.InRange(before - _logs.MergedBytes, 4500, 6000);
        _logs.AssertWhole();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Logs_of_any_shape_stay_whole_through_merges_and_restarts(int seed)
    {
        var random = new Random(seed);
        for (int step = 0; step < 400; step++)
        {
            uint group = (uint)random.Next(6);
            int left = _logs.CountOf(group) - random.Next(1 + (_logs.CountOf(group) >> random.Next(5)));
            switch (random.Next(20))
            {
                case 0:
                    _logs.AssertWhole();
                    _logs.Reopen(merges: random.Next(4) == 0);
                    break;
                case 1:
                    _logs.Replace(group, aboveBase: 1 + left);
                    break;
                case < 4:
                    _logs.TruncateTo(group, left);
                    break;
                case < 9:
                    _logs.CompactTo(group, left);
                    break;
                default:
                    _logs.Add(group, entries: 1 << random.Next(7), bytes: 4 << random.Next(6 + (int)group));
                    break;
            }
        }

        _logs.AssertWhole();
        Assert.InRange(_logs.PartsMax, 6, 48);
    }

    /// <summary>Appends as a node does, which takes a snapshot after a quarter of a merge's bytes.</summary>
    private void Run(uint group, int bytes, int trailing)
    {
        int betweenSnapshots = MergedLogs.MergeBytes / 4 / (bytes + 40);
        for (int added = 0; added < Trailing; added += betweenSnapshots)
        {
            _logs.Add(group, betweenSnapshots, bytes);
            _logs.CompactTo(group, trailing);
        }
    }
}
