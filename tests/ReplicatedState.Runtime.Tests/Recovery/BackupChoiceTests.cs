using ReplicatedState.Runtime.Recovery;

namespace ReplicatedState.Runtime.Tests.Recovery;

/// <summary>The choice among backups whose dates or indexes mislead. Entry n has the log time of n seconds.</summary>
public sealed class BackupChoiceTests
{
    private static readonly ListedBackup[] Folder = [Saved("a", 200, 300), Saved("b", 400, 500), Saved("future", 50, 100, savedAt: 900)];

    [Theory]
    [InlineData(80, "future")]
    [InlineData(250, "a")]
    [InlineData(450, "b")]
    public void A_moment_comes_from_a_backup_that_has_its_entries(long time, string name) =>
        Assert.Equal(name, Assert.Single(new RestorePoint(time * 1000).Choose(Folder)).Name);

    [Theory]
    [InlineData(350, "b has the moments from")]
    [InlineData(600, "future lacks entries from before its date")]
    [InlineData(150, "a has the moments from")]
    public void A_date_in_the_future_does_not_fill_a_gap(long time, string words) =>
        Assert.Contains(words, Assert.Throws<InvalidSnapshotException>(() => new RestorePoint(time * 1000).Choose(Folder)).Message);

    [Fact]
    public void A_backup_that_the_next_one_cannot_complete_is_not_taken_alone()
    {
        ListedBackup[] folder = [Saved("ahead", 50, 100, savedAt: 350), Saved("next", 200, 400)];

        Assert.Equal("next", Assert.Single(new RestorePoint(300_000).Choose(folder)).Name);
    }

    [Theory]
    [InlineData(0u)]
    [InlineData(null)]
    public void Entries_that_a_forced_recovery_dropped_do_not_block_the_newest_backup(uint? epoch)
    {
        ListedBackup[] folder = [Saved("before", 400, 500, epoch: epoch), Saved("after", 400, 410, savedAt: 900, epoch: 1)];

        Assert.Equal("after", Assert.Single(new RestorePoint().Choose(folder)).Name);
    }

    [Fact]
    public void A_later_backup_of_a_node_that_missed_a_forced_recovery_is_not_taken_for_the_newest()
    {
        ListedBackup[] folder = [Saved("recovered", 400, 410, epoch: 1), Saved("missed", 400, 500)];

        Assert.StartsWith("recovered is from", Assert.Throws<InvalidSnapshotException>(() => new RestorePoint().Choose(folder)).Message);
    }

    [Fact]
    public void An_entry_that_was_under_way_does_not_discredit_the_clock()
    {
        ListedBackup[] folder = [Saved("quiet", 50, 100, savedAt: 202), Saved("next", 200, 400)];

        Assert.Equal("quiet", Assert.Single(new RestorePoint(150_000).Choose(folder)).Name);
    }

    [Fact]
    public void Backups_without_an_epoch_do_not_contradict_each_other()
    {
        ListedBackup[] folder = [Saved("before", 400, 500, epoch: null), Saved("after", 400, 410, savedAt: 900, epoch: null)];

        Assert.Equal("after", Assert.Single(new RestorePoint(800_000).Choose(folder)).Name);
    }

    [Theory]
    [InlineData(150, 150)]
    [InlineData(140, 160)]
    public void A_backup_with_a_short_log_does_not_hide_the_points_between_its_neighbours(long first, long last)
    {
        ListedBackup[] folder = [Saved("a", 1, 100), Saved("short", first, last), Saved("c", 150, 200, trailing: 150)];

        Assert.All(
            (RestorePoint[])[new(Index: 120), new(120_000)],
            point => Assert.Equal(["a", "c"], point.Choose(folder).Select(static backup => backup.Name)));
    }

    [Theory]
    [InlineData(49, 0)]
    [InlineData(150, 1)]
    public void Distant_backups_are_not_joined_over_a_gap_or_a_forced_recovery(ulong trailing, uint epoch)
    {
        ListedBackup[] folder = [Saved("a", 1, 100), Saved("short", 150, 150), Saved("c", 150, 200, epoch: epoch, trailing: trailing)];

        Assert.Throws<InvalidSnapshotException>(() => new RestorePoint(Index: 120).Choose(folder));
    }

    [Fact]
    public void Distant_backups_are_not_joined_if_a_machine_was_retired_between_them()
    {
        ListedBackup[] folder = [WithOther(Saved("a", 1, 100)), WithOther(Saved("short", 150, 150)), Saved("c", 150, 200, trailing: 150)];

        Assert.Throws<InvalidSnapshotException>(() => new RestorePoint(120_000).Choose(folder));

        static ListedBackup WithOther(ListedBackup backup) => backup with
        {
            Summary = backup.Summary! with { Groups = [.. backup.Summary.Groups, backup.Summary.Groups[0] with { Group = 2, Name = "y" }] },
        };
    }

    private static ListedBackup Saved(string name, long first, long last, long? savedAt = null, uint? epoch = 0, ulong trailing = 0)
    {
        SavedRange range = new(1, "kv", (ulong)first, first * 1000, (ulong)last, last * 1000) { Trailing = trailing };
        var summary = new BackupSummary(Guid.Empty, "", "n1", (savedAt ?? last) * 1000, false, null, [range]) { Epoch = epoch };
        return new ListedBackup(name, 0, summary, null);
    }
}
