using ReplicatedState.Runtime.Recovery;

namespace ReplicatedState.Runtime.Tests.Recovery;

/// <summary>The choice among backups whose dates or indexes mislead. Entry n has the log time n.</summary>
public sealed class BackupChoiceTests
{
    private static readonly ListedBackup[] Folder = [Saved("a", 200, 300), Saved("b", 400, 500), Saved("future", 50, 100, savedAtMs: 900)];

    [Theory]
    [InlineData(80, "future")]
    [InlineData(250, "a")]
    [InlineData(450, "b")]
    public void A_moment_comes_from_a_backup_that_has_its_entries(long timeMs, string name) =>
        Assert.Equal(name, Assert.Single(new RestorePoint(timeMs).Choose(Folder)).Name);

    [Theory]
    [InlineData(350, "b has the moments from")]
    [InlineData(600, "future lacks entries before that point")]
    public void A_date_in_the_future_does_not_fill_a_gap(long timeMs, string words) =>
        Assert.Contains(words, Assert.Throws<InvalidSnapshotException>(() => new RestorePoint(timeMs).Choose(Folder)).Message);

    [Fact]
    public void A_backup_that_the_next_one_cannot_complete_is_not_taken_alone()
    {
        ListedBackup[] folder = [Saved("ahead", 50, 100, savedAtMs: 350), Saved("next", 200, 400)];

        Assert.Equal("next", Assert.Single(new RestorePoint(300).Choose(folder)).Name);
    }

    [Fact]
    public void Entries_that_a_forced_recovery_dropped_do_not_block_the_newest_backup()
    {
        ListedBackup[] folder = [Saved("before", 400, 500), Saved("after", 400, 410, savedAtMs: 900, epoch: 1)];

        Assert.Equal("after", Assert.Single(new RestorePoint().Choose(folder)).Name);
    }

    private static ListedBackup Saved(string name, long first, long last, long? savedAtMs = null, uint epoch = 0)
    {
        SavedRange range = new(1, "kv", (ulong)first, first, (ulong)last, last);
        return new(name, 0, new BackupSummary(Guid.Empty, "", "n1", savedAtMs ?? last, false, null, [range]) { Epoch = epoch }, null);
    }
}
