using System.IO.Compression;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Recovery;

public sealed class BackupCatalogTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("catalog-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_second_listing_reads_only_files_that_may_have_changed()
    {
        TestCluster cluster = TestCluster.Formed(1);
        byte[] bytes = cluster.OpenBackup(cluster.Leader).ToBytes();
        string own = Path.Combine(_folder, BackupSummary.Read(new MemoryStream(bytes), "", checksAll: false).FileName);
        string[] paths = [own, PathOf("latest")];
        var catalog = new BackupCatalog(new FolderBackupTarget(_folder));
        Array.ForEach(paths, path => File.WriteAllBytes(path, bytes));
        await catalog.ListAsync(default);

        Array.ForEach(paths, static path => File.WriteAllText(path, "other content"));
        Assert.Equal(Path.GetFileName(own), Assert.Single(await catalog.ListAsync(default), static found => found.Problem is null).Name);

        File.Delete(own);
        Assert.Equal(Path.GetFileName(paths[1]), Assert.Single(await catalog.ListAsync(default)).Name);
    }

    [Fact]
    public async Task The_newest_intact_backup_of_each_cluster_never_expires()
    {
        TestCluster cluster = TestCluster.Formed(1);
        Save("of the lost cluster");
        cluster.Restore(cluster.Save(), new RestorePoint());
        Array.ForEach(["oldest", "older", "good", "damaged"], Save);
        await File.AppendAllTextAsync(PathOf("damaged"), "\n");
        await File.WriteAllTextAsync(PathOf("unknown"), "RSBACK of a later release");
        var catalog = new BackupCatalog(new FolderBackupTarget(_folder));
        IReadOnlyList<ListedBackup> all = await catalog.ListAsync(default);

        Assert.Equal("oldest older", await ExpiredAsync(long.MaxValue, keep: 1));
        Assert.Equal("oldest", await ExpiredAsync(long.MaxValue, keep: 2));
        Assert.Equal("oldest", await ExpiredAsync(all[^3].Summary!.SavedAtMs, keep: 1));

        // A second name, as a link gives it, neither displaces the file nor counts twice.
        File.Copy(PathOf("good"), PathOf("latest"));
        all = await catalog.ListAsync(default);
        Assert.Equal("oldest older", await ExpiredAsync(long.MaxValue, keep: 1));
        Assert.Equal("oldest", await ExpiredAsync(long.MaxValue, keep: 2));

        void Save(string name)
        {
            cluster.RunFor(100);
            File.WriteAllBytes(PathOf(name), cluster.OpenBackup(cluster.Leader).ToBytes());
        }

        async Task<string> ExpiredAsync(long beforeMs, int keep) =>
            string.Join(' ', (await catalog.FindExpiredAsync(all, beforeMs, keep, default)).Select(static old => old.Name.Split('.')[0]));
    }

    [Fact]
    public async Task A_later_backup_of_a_lagging_node_does_not_displace_one_with_more_entries()
    {
        TestCluster cluster = TestCluster.Formed(3, machines: TicketCalls.Machines<Tickets>());
        cluster.Issue("a");
        cluster.RunFor(100);
        TestNode lagging = cluster.Nodes.First(node => !node.Leads());
        cluster.Network.Isolate(lagging.Address, cluster.Nodes.Where(node => node != lagging).Select(node => node.Address));
        cluster.RunFor(3000);
        cluster.Issue("b");
        await File.WriteAllBytesAsync(PathOf("whole"), cluster.OpenBackup(cluster.Leader).ToBytes());
        cluster.RunFor(100);
        await File.WriteAllBytesAsync(PathOf("stale"), cluster.OpenBackup(lagging, allowStale: true).ToBytes());
        var catalog = new BackupCatalog(new FolderBackupTarget(_folder));
        IReadOnlyList<ListedBackup> all = await catalog.ListAsync(default);

        Assert.Equal("whole.rsbackup", Assert.Single(new RestorePoint().Choose(all)).Name);
        Assert.Equal("stale.rsbackup", Assert.Single(await catalog.FindExpiredAsync(all, long.MaxValue, keep: 1, default)).Name);

        ListedBackup[] byWrongClocks = [all[1], all[0]];
        Assert.Contains("lacks", Assert.Throws<InvalidSnapshotException>(() => new RestorePoint().Choose(byWrongClocks)).Message);
        Assert.Empty(await catalog.FindExpiredAsync(byWrongClocks, long.MaxValue, keep: 1, default));
    }

    [Fact]
    public async Task A_backup_with_a_date_in_the_future_does_not_keep_the_later_ones_from_expiring()
    {
        TestCluster cluster = TestCluster.Formed(1, machines: TicketCalls.Machines<Tickets>());
        foreach (string name in (string[])["a", "b", "c"])
        {
            cluster.Issue(name);
            cluster.RunFor(100);
            await File.WriteAllBytesAsync(PathOf(name), cluster.OpenBackup(cluster.Leader).ToBytes());
        }

        var catalog = new BackupCatalog(new FolderBackupTarget(_folder));
        IReadOnlyList<ListedBackup> all = await catalog.ListAsync(default);

        ListedBackup expired = Assert.Single(await catalog.FindExpiredAsync([all[1], all[2], all[0]], long.MaxValue, keep: 1, default));
        Assert.Equal("b.rsbackup", expired.Name);
    }

    [Fact]
    public async Task Backups_of_nodes_that_have_missed_a_forced_recovery_make_none_from_after_it_expire()
    {
        TestCluster cluster = TestCluster.Formed(1, machines: TicketCalls.Machines<Tickets>());
        foreach (string name in (string[])["recovered", "missed", "newest"])
        {
            cluster.Issue(name);
            cluster.RunFor(100);
            await File.WriteAllBytesAsync(PathOf(name), cluster.OpenBackup(cluster.Leader).ToBytes());
        }

        var catalog = new BackupCatalog(new FolderBackupTarget(_folder));
        ListedBackup[] all = [.. await catalog.ListAsync(default)];
        all[0] = all[0] with { Summary = all[0].Summary! with { Epoch = 1 } };

        Assert.Equal("missed.rsbackup", Assert.Single(await catalog.FindExpiredAsync(all, long.MaxValue, keep: 1, default)).Name);
    }

    [Fact]
    public async Task A_failed_write_leaves_nothing_and_what_a_crash_left_is_removed_when_it_is_old()
    {
        await File.WriteAllTextAsync(PathOf("crashed") + ".1.part", "");
        await File.WriteAllTextAsync(PathOf("running") + ".1.part", "");
        File.SetLastWriteTimeUtc(PathOf("crashed") + ".1.part", DateTime.UnixEpoch);
        var target = new FolderBackupTarget(_folder);

        await Assert.ThrowsAsync<IOException>(() => target.WriteAsync("new.rsbackup", static _ => throw new IOException(), default));

        Assert.Equal(["running.rsbackup.1.part"], await target.ListAsync(default));
    }

    [Fact]
    public async Task Any_exception_of_a_target_is_the_problem_of_one_file() => Assert.Equal(
        ["It is archived.", "streamed.rsbackup can't be read: IBackupTarget.OpenReadAsync must return a stream that can seek."],
        (await new BackupCatalog(new Cloud()).ListAsync(default)).Select(static backup => backup.Problem));

    [Theory]
    [InlineData("archived.rsbackup", typeof(InvalidOperationException))]
    [InlineData("streamed.rsbackup", typeof(NotSupportedException))]
    public Task Such_an_exception_does_not_pass_for_damage_in_a_check(string name, Type exception) =>
        Assert.ThrowsAsync(exception, () => new BackupCatalog(new Cloud()).ReadAsync(name, checksAll: true, default));

    private string PathOf(string name) => Path.Combine(_folder, name + BackupSummary.Extension);

    private sealed class Cloud : IBackupTarget
    {
        public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyList<string>>(["archived.rsbackup", "streamed.rsbackup"]);

        public Task<Stream> OpenReadAsync(string name, CancellationToken cancellationToken) => name == "archived.rsbackup"
            ? throw new InvalidOperationException("It is archived.")
            : Task.FromResult<Stream>(new GZipStream(Stream.Null, CompressionMode.Decompress));

        public Task WriteAsync(string name, Func<Stream, Task> write, CancellationToken cancellationToken) => write(Stream.Null);

        public Task DeleteAsync(string name, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
