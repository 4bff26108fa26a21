using ReplicatedState.Consensus;
using ReplicatedState.CrashSweep.Postgres;
using ReplicatedState.Storage.PostgreSql;
using ReplicatedState.Testing;
using static ReplicatedState.Storage.Tests.Log.Operations;

namespace ReplicatedState.Storage.Tests.Postgres;

public sealed class PostgresStoreTests(PostgresServer server) : PostgresTest(server)
{
    public static TheoryData<string> Checks => [.. LogStoreConformance.Checks];

    [Theory]
    [MemberData(nameof(Checks))]
    public void The_store_conforms(string check) => new LogStoreConformance(() => Open()).Run(check);

    [Theory]
    [InlineData("Node-1.eu, größe")]
    [InlineData("a\"; DROP SCHEMA public; --'$1 @p")]
    public void The_name_of_a_schema_stays_text_and_is_remembered(string name)
    {
        Options.Schema = name;
        using (PostgresLogStore store = Open())
            Add(store, "ab");
        Assert.Equal(3L, Server.Execute($"SELECT count(*) FROM pg_tables WHERE schemaname = $name${name}$name$"));
        Options.Schema = "";
        using PostgresLogStore again = Open();
        Assert.Equal("ab", Letters(again));
    }

    [Fact]
    public void Flushed_entries_are_in_the_database_while_the_store_is_open()
    {
        using PostgresLogStore store = Open();
        store.Write(Group, Append(Entry(1, 1, "a")).With(new HardState(1, default, 0)));
        Assert.Equal(0L, InSchema("SELECT count(*) FROM entries"));

        store.Flush();

        Assert.Equal(1L, InSchema("SELECT count(*) FROM entries"));
    }

    [Fact]
    public void A_name_that_PostgreSQL_would_cut_is_refused()
    {
        Options.Schema = new string('ä', 32);
        Assert.Contains("63 bytes", Assert.Throws<InvalidConfigurationException>(() => Open()).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("postgres://shop:hunter2@db.invalid/shop", "is a URL")]
    [InlineData("Host=postgres://shop:hunter2@db.invalid/shop", "is a URL")]
    [InlineData("host=/absent user=shop password=hunter2", "no semicolons")]
    [InlineData("{0};Password=a;hunter2=b", "unknown keyword")]
    [InlineData("{0};Port=hunter2", "invalid value")]
    [InlineData("{0};Username=unknown;Password=hunter2", "password authentication failed")]
    [InlineData("{0};Database=absent;Password=hunter2", "\"absent\" does not exist")]
    public void A_wrong_connection_string_is_refused_with_its_cause_and_without_its_password(string text, string cause)
    {
        Options.ConnectionString = text.Replace("{0}", Server.ConnectionString, StringComparison.Ordinal);
        Exception refusal = Assert.ThrowsAny<ConsensusException>(() => Open());
        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", refusal.ToString(), StringComparison.Ordinal);
        Assert.False(Disk.DirectoryExists("/data/raft"));
    }

    [Theory]
    [InlineData("Multiplexing=true")]
    [InlineData("multiplexing=false;Write Coalescing Buffer Threshold Bytes=1000")]
    [InlineData("WriteCoalescingBufferThresholdBytes=1000")]
    public void Keywords_that_Npgsql_removed_are_ignored(string keywords)
    {
        Options.ConnectionString = $"{Server.ConnectionString};{keywords}";
        using PostgresLogStore store = Open();
        Add(store, "a");
        Assert.Equal("a", Letters(store));
    }

    [Fact]
    public void A_role_needs_nothing_but_a_schema_of_its_own()
    {
        Server.Execute("CREATE ROLE shop LOGIN PASSWORD 'secret'");
        Options.ConnectionString += ";Username=shop;Password=secret";
        Refuses("permission denied", () => Open());
        Server.Execute($"CREATE SCHEMA {Options.Schema} AUTHORIZATION shop");
        using PostgresLogStore store = Open();
        EndSessions();
        Add(store, "a");
        Assert.Equal("a", Letters(store));
    }

    [Fact]
    public void A_login_may_switch_to_the_role_that_owns_the_schema()
    {
        Server.Execute("CREATE ROLE owner; CREATE ROLE rotated LOGIN PASSWORD 'secret' IN ROLE owner; ALTER ROLE rotated SET role = owner");
        Server.Execute($"CREATE SCHEMA {Options.Schema} AUTHORIZATION owner");
        Options.ConnectionString += ";Username=rotated;Password=secret";
        using PostgresLogStore store = Open();
        EndSessions();
        Add(store, "a");
        Assert.Equal("a", Letters(store));
        Assert.Equal("owner", InSchema("SELECT relowner::regrole::text FROM pg_class WHERE oid = 'entries'::regclass"));
    }

    [Fact]
    public void A_role_without_rights_is_not_told_that_the_log_is_lost()
    {
        Open().Dispose();
        Server.Execute("CREATE ROLE guest LOGIN PASSWORD 'secret'");
        Options.ConnectionString += ";Username=guest;Password=secret";
        Refuses("permission denied", () => Open());
    }

    [Fact]
    public void A_single_host_may_be_asked_for_as_the_primary()
    {
        Options.ConnectionString += ";Target Session Attributes=primary";
        using PostgresLogStore store = Open();
        Add(store, "a");
        Assert.Equal("a", Letters(store));
    }

    [Fact]
    public void An_idle_store_keeps_its_lock_on_a_server_that_ends_idle_sessions()
    {
        // The second store waits for the lock for several seconds.
        Options.ConnectionString += ";Options=-c idle_session_timeout=1000";
        using PostgresLogStore first = Open();
        Refuses("in use by another process", () => Open(new SimulatedDisk(2)));
    }

    [Fact]
    public void A_copy_of_the_data_directory_is_refused_once_the_original_has_changed_the_log()
    {
        Open().Dispose();
        SimulatedDisk copy = Disk.Copy(2);
        Open().Dispose();
        Open().Dispose();
        Open(copy).Dispose();
        using (PostgresLogStore store = Open())
            Add(store, "a");

        Refuses("an older copy", () => Open(copy));
    }

    [Fact]
    public void Reading_a_clone_of_the_schema_leaves_the_original_usable()
    {
        using (PostgresLogStore store = Open())
            Add(store, "a");
        string original = Options.Schema;
        Options.Schema = Clone();
        for (int look = 0; look < 2; look++)
        {
            using PostgresLogStore clone = Open();
            Assert.Equal("a", Letters(clone));
        }

        Options.Schema = "";
        using PostgresLogStore again = Open();
        Add(again, "b");

        Assert.Equal(2L, Server.Execute($"SELECT count(*) FROM {original}.entries"));
    }

    [Fact]
    public void After_a_kill_a_clone_from_before_the_last_snapshot_is_refused()
    {
        using PostgresLogStore store = Open();
        Add(store, "a");
        string clone = Clone();
        Add(store, "b");
        store.SetSnapshot(Group, Snapshot(2, 1));
        store.Sync();

        Options.Schema = clone;

        Refuses("has lost commits", () => Open(Disk.Copy(2)));
    }

    [Fact]
    public void A_second_node_on_the_schema_is_refused_while_the_first_runs_and_afterwards()
    {
        using (PostgresLogStore first = Open())
        {
            Refuses("in use by another process", () => Open(new SimulatedDisk(2)));
            Add(first, "a");
        }

        Refuses("the log of another data directory", () => Open(new SimulatedDisk(2)));
    }

    [Theory]
    [InlineData("DROP TABLE log, groups, entries", "holds no log")]
    [InlineData("UPDATE log SET format = 2", "another format")]
    [InlineData("UPDATE log SET transactions = transactions - 1", "has lost commits")]
    [InlineData("DELETE FROM entries WHERE index = 2", "lacks entries between 1 and 3")]
    [InlineData("DELETE FROM entries WHERE index = 3", "end at 2 instead of 3")]
    [InlineData("UPDATE entries SET term = 2 WHERE index = 3", "impossible term 2")]
    [InlineData("UPDATE groups SET vote = 5", "checksum")]
    [InlineData("DELETE FROM groups", "row is missing")]
    public void A_changed_schema_is_refused(string change, string cause)
    {
        using (PostgresLogStore store = Open())
            Add(store, "abc");
        InSchema(change);
        Refuses(cause, () => Open());
    }

    [Theory]
    [InlineData("UPDATE entries SET payload = 'x' WHERE index = 2")]
    [InlineData("DELETE FROM entries WHERE index = 2")]
    public void A_read_names_a_changed_entry(string change)
    {
        using PostgresLogStore store = Open();
        Add(store, "abc");
        InSchema(change);
        Assert.Contains("entry 2", Assert.Throws<LogReadException>(() => Letters(store)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_read_joins_synced_and_unsynced_entries_within_its_limit()
    {
        using PostgresLogStore store = Open();
        Add(store, "abcd");
        store.Write(Group, Truncate(4, Entry(4, 1, "X"), Entry(5, 1, "Y")));
        Assert.Equal("abcXY", Letters(store));
        for (int bytes = 0; bytes < 200; bytes += 11)
            Assert.Equal(Math.Clamp(bytes / 33, 1, 5), store.Read(Group, 1, new Entry[9], bytes));
    }

    [Fact]
    public void Compacted_rows_are_deleted_in_steps_and_also_after_a_restart()
    {
        using (PostgresLogStore store = Open())
        {
            Add(store, new string('x', 5000) + "yz");
            store.SetSnapshot(Group, Snapshot(5000, 1));
            store.Compact(Group, new LogPosition(5000, 1));
        }

        using PostgresLogStore again = Open();
        Assert.Equal([true, true, false], [again.Maintain(), again.Maintain(), again.Maintain()]);
        Assert.Equal(2L, InSchema("SELECT count(*) FROM entries"));
        Assert.Equal("yz", Letters(again));
    }

    private string Clone()
    {
        string clone = $"{Options.Schema}_clone";
        Server.Execute($"CREATE SCHEMA {clone}");
        foreach (string table in (string[])["log", "groups", "entries"])
            InSchema($"CREATE TABLE {clone}.{table} (LIKE {table} INCLUDING ALL); INSERT INTO {clone}.{table} TABLE {table}");
        return clone;
    }
}
