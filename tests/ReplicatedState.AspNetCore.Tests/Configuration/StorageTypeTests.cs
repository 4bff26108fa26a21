using ReplicatedState.AspNetCore.Tests.Observability;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.AspNetCore.Tests.Configuration;

public sealed class StorageTypeTests : IDisposable
{
    private readonly string _data = Directory.CreateTempSubdirectory("storage-type-").FullName;

    public void Dispose() => Directory.Delete(_data, recursive: true);

    [Theory]
    [InlineData("journal", "File", "JournalLogStore", "zonetree")]
    [InlineData("zonetree", "badger", "ZoneTreeLogStore", "journal")]
    public void A_log_is_opened_only_by_the_store_that_wrote_it(string type, string alias, string store, string other)
    {
        Assert.Equal(store, Open(type));
        Assert.All([other, "memory", "postgres"], changed => Assert.Contains(
            $"Set storage.type to '{type}'", Assert.Throws<StorageFailedException>(() => Open(changed)).Message, StringComparison.Ordinal));
        Assert.Equal(store, Open(alias));
    }

    [Theory]
    [InlineData("zonetree", 16)]
    [InlineData("journal", 64)]
    [InlineData("File", 64)]
    public void The_log_grows_longer_between_snapshots_where_it_takes_no_memory(string type, long mebibytes)
    {
        using var parts = new ConfiguredParts(("storage.type", type));

        Assert.Equal(mebibytes << 20, parts.Node.Raft.SnapshotLogBytes);
    }

    [Fact]
    public void A_second_start_with_the_log_in_memory_says_that_it_needs_an_empty_directory()
    {
        WriteIdentityOfMember();

        Assert.Contains(
            "set storage.path to an empty directory",
            Assert.Throws<StorageFailedException>(() => Open("memory")).Message,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("journal")]
    [InlineData("zonetree")]
    public void A_member_whose_log_was_moved_away_is_refused_and_gets_no_empty_one_in_its_place(string type)
    {
        (string log, string aside) = (Path.Combine(_data, "raft"), Path.Combine(_data, "raft.old"));
        WriteIdentityOfMember(awaitsLog: true);
        string store = Open(type);
        WriteIdentityOfMember();
        Directory.Move(log, aside);

        Assert.Contains("its log is missing", Assert.Throws<StorageFailedException>(() => Open(type)).Message, StringComparison.Ordinal);

        Directory.Move(aside, log);
        Assert.Equal(store, Open(type));
    }

    [Theory]
    [InlineData("journal")]
    [InlineData("zonetree")]
    public async Task A_log_that_the_encryption_has_set_aside_does_not_count_as_missing(string type)
    {
        await using var node = new ObservedNode("n1") { Keys = { ["storage.type"] = type } };
        await node.StartAsync();
        await node.Stock.PutAsync(7);
        await node.StopAsync();
        (node.Keys["security.enable_encryption"], node.Keys["security.encryption_key"]) = ("true", new string('1', 64));

        await node.StartAsync();

        Assert.Equal(7, await node.Stock.LastAsync());
    }

    [Theory]
    [InlineData("journal")]
    [InlineData("zonetree")]
    public async Task A_start_with_a_log_from_before_the_first_snapshot_leaves_the_right_log_usable(string type)
    {
        await using var node = new ObservedNode("n1") { Keys = { ["storage.type"] = type } };
        string log = Path.Combine(node.Data, "raft");
        await node.StartAsync();
        await node.Stock.PutAsync(7);
        await node.StopAsync();
        Directory.CreateDirectory($"{log}.old");
        foreach (string path in Directory.GetFileSystemEntries(log, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal))
        {
            string copy = Path.Combine($"{log}.old", Path.GetRelativePath(log, path));
            if (Directory.Exists(path))
                Directory.CreateDirectory(copy);
            else
                File.Copy(path, copy);
        }

        await node.StartAsync();
        await node.Stock.PutAsync(8);
        await node.Consensus.SnapshotAsync();
        await node.StopAsync();
        Directory.Move(log, $"{log}.right");
        Directory.Move($"{log}.old", log);

        await node.StartAsync();
        Assert.Equal(7, await node.Stock.LastAsync());
        await node.StopAsync();
        Directory.Delete(log, recursive: true);
        Directory.Move($"{log}.right", log);
        await node.StartAsync();

        Assert.Equal(8, await node.Stock.LastAsync());
        Assert.Contains(node.Log.Messages, static line => line.Contains("stop the node and put the right one", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_first_start_with_encryption_keeps_a_snapshot_beyond_the_log()
    {
        await using var node = new ObservedNode("n1");
        await node.StartAsync();
        await node.Stock.PutAsync(7);
        await node.StopAsync();
        string snapshot = Path.Combine(Directory.CreateDirectory(Path.Combine(node.Data, "snap", "1")).FullName, "9-9999.snap");
        await File.WriteAllTextAsync(snapshot, "of the right log");
        (node.Keys["security.enable_encryption"], node.Keys["security.encryption_key"]) = ("true", new string('1', 64));

        await node.StartAsync();

        Assert.DoesNotContain("right log", await File.ReadAllTextAsync($"{snapshot}.aside"), StringComparison.Ordinal);
        Assert.Contains(node.Log.Messages, line => line.Contains(snapshot, StringComparison.Ordinal) && line.Contains("older copy"));
    }

    [Fact]
    public void Postgres_without_its_package_says_what_to_add() => Assert.Contains(
        "AddPostgresLogStore()", Assert.Throws<InvalidConfigurationException>(() => Open("postgres")).Message, StringComparison.Ordinal);

    [Fact]
    public void A_member_without_the_link_to_its_schema_is_refused_before_the_database_is_asked()
    {
        WriteIdentityOfMember();

        Assert.Contains(
            "Put its file POSTGRES back", Assert.Throws<StorageFailedException>(() => Open("postgres")).Message, StringComparison.Ordinal);
    }

    private void WriteIdentityOfMember(bool awaitsLog = false)
    {
        using var directory = DataDirectory.Open(LocalDisk.ForThisSystem(), _data);
        directory.WriteIdentity(new NodeIdentity(Guid.AllBitsSet, 0, new Consensus.RaftId(1), "n1") { AwaitsLog = awaitsLog });
    }

    private string Open(string type)
    {
        using var parts = new ConfiguredParts(("storage.type", type), ("storage.postgres_options.connection_string", "Host=db.invalid"));
        return parts.StoreType(_data);
    }
}
