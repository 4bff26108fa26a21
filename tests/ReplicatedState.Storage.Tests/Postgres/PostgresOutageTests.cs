using System.Net;
using System.Net.Sockets;
using System.Text;
using ReplicatedState.Consensus;
using ReplicatedState.CrashSweep.Postgres;
using ReplicatedState.CrashSweep.Workload;
using ReplicatedState.Storage.PostgreSql;
using ReplicatedState.Testing;

namespace ReplicatedState.Storage.Tests.Postgres;

public sealed class PostgresOutageTests(PostgresServer server) : PostgresTest(server)
{
    [Theory]
    [InlineData(nameof(Cut.LostRequest))]
    [InlineData(nameof(Cut.LostAnswer))]
    [InlineData(nameof(Cut.HalfOpenConnection))]
    [InlineData(nameof(Cut.ServerCrash))]
    public void A_commit_with_an_unknown_outcome_takes_effect_once(string cut)
    {
        using var proxy = new CuttingProxy(Server);
        Options.ConnectionString = proxy.ConnectionString;
        using PostgresLogStore store = Open();
        Add(store, "a");
        Assert.Equal("a", Letters(store));
        proxy.Arm(Enum.Parse<Cut>(cut), request => request.AsSpan().IndexOf("COMMIT\0"u8) >= 0);
        Add(store, "b");
        Assert.False(proxy.IsArmed);
        Add(store, "c");
        Assert.Equal("abc", Letters(store));
    }

    [Theory]
    [InlineData("UPDATE log")]
    [InlineData("COPY")]
    [InlineData("PGCOPY")]
    [InlineData("COMMIT\0")]
    public void A_request_without_an_answer_is_repeated_after_the_command_timeout(string text)
    {
        using var proxy = new CuttingProxy(Server);
        (Options.ConnectionString, Options.CommandTimeout) = (proxy.ConnectionString, TimeSpan.FromSeconds(1));
        using PostgresLogStore store = Open();
        proxy.Arm(Cut.Silence, request => Encoding.Latin1.GetString(request).Contains(text, StringComparison.Ordinal));
        Add(store, "ab");
        Assert.False(proxy.IsArmed);
        Assert.Equal("ab", Letters(store));
    }

    [Fact]
    public void A_broken_connection_does_not_rule_out_the_only_primary_of_several_hosts()
    {
        using var proxy = new CuttingProxy(Server);
        using var closed = new Socket(SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Options.ConnectionString = $"{proxy.ConnectionString};Host Recheck Seconds=3600;"
            + $"Host=127.0.0.1,127.0.0.1:{((IPEndPoint)closed.LocalEndPoint!).Port}";
        using PostgresLogStore store = Open();
        proxy.Arm(Cut.LostRequest, static _ => true);

        Add(store, "a");

        Assert.False(proxy.IsArmed);
        Assert.Equal("a", Letters(store));
    }

    [Fact]
    public async Task Sessions_that_the_server_ends_at_any_moment_lose_nothing()
    {
        using PostgresLogStore store = Open();
        var model = new LogModel();
        var workload = new LogWorkload(store, model, seed: 1);
        using var synced = new AutoResetEvent(false);
        Task outages = Task.Run(() =>
        {
            for (int outage = 1; outage <= 10 && synced.WaitOne(Patience); outage++)
            {
                EndSessions();
                synced.Reset();
            }
        });
        while (!outages.IsCompleted)
        {
            workload.Run(syncs: 5);
            model.Verify(store);
            synced.Set();
        }

        await outages;
    }

    [Fact]
    public void After_the_reconnect_timeout_the_store_fails_for_good_and_a_restart_finds_what_was_synced()
    {
        Options.ReconnectTimeout = TimeSpan.FromMilliseconds(100);
        using PostgresLogStore store = Open();
        Add(store, "a");
        Server.Crash();
        try
        {
            Refuses("reconnect_timeout has passed", () => Add(store, "b"));
        }
        finally
        {
            Server.Start();
        }

        Refuses("earlier failure", store.Sync);
        using PostgresLogStore again = Open();
        Assert.Equal("a", Letters(again));
    }

    [Fact]
    public void A_store_stops_if_a_copy_of_its_node_had_the_schema_during_an_outage()
    {
        using PostgresLogStore store = Open();
        EndSessions();
        Open(Disk.Copy(2)).Dispose();
        Refuses("written by another process", () => Add(store, "a"));
        Assert.Equal(0L, InSchema("SELECT count(*) FROM entries"));
    }

    [Fact]
    public void A_server_that_returns_without_its_last_commit_is_refused_also_at_the_next_start()
    {
        using PostgresLogStore store = Open();
        Add(store, "a");
        EndSessions();
        InSchema("DELETE FROM entries; DELETE FROM groups; UPDATE log SET transactions = transactions - 1");
        Refuses("has lost commits", () => Add(store, "b"));
        Refuses("has lost commits", () => Open(Disk.Copy(2))); // as if the process were killed before it closes the store
    }

    [Fact]
    public void A_dump_that_is_restored_under_an_open_connection_is_named_as_lost_commits()
    {
        using PostgresLogStore store = Open();
        Add(store, "a");
        InSchema("DELETE FROM entries; DELETE FROM groups; UPDATE log SET transactions = transactions - 1");
        Refuses("has lost commits", () => Add(store, "b"));
    }

    [Fact]
    public void Lost_commits_that_a_recovery_accepts_are_refused_until_it_writes_and_their_server_afterwards()
    {
        using (PostgresLogStore node = Open())
            Add(node, "ab");
        object? count = InSchema("SELECT transactions FROM log");
        InSchema("DELETE FROM entries; DELETE FROM groups; UPDATE log SET transactions = transactions - 1");

        OpenForRecovery().Dispose();
        Refuses("has lost commits", () => Open());
        SimulatedDisk killed;
        using (PostgresLogStore recovery = OpenForRecovery())
        {
            Add(recovery, "c");
            killed = Disk.Copy(2);
        }

        using (PostgresLogStore node = Open())
            Assert.Equal("c", Letters(node));
        InSchema($"UPDATE log SET transactions = {count} + 1000000"); // the former primary of a node that was killed
        Refuses("has lost commits", () => Open(killed));
        InSchema("DROP TABLE log, groups, entries");
        Refuses("holds no log", () => OpenForRecovery());

        PostgresLogStore OpenForRecovery()
        {
            Options.AcceptsLostCommits = true;
            using var undo = new Undo(() => Options.AcceptsLostCommits = false);
            return Open();
        }
    }

    [Fact]
    public void A_failover_during_a_start_may_lose_the_commit_that_a_killed_node_was_waiting_for()
    {
        using (PostgresLogStore earlier = Open())
            Add(earlier, "a");
        InSchema("UPDATE log SET transactions = transactions + 1"); // only the primary has it
        using var proxy = new CuttingProxy(Server);
        Options.ConnectionString = proxy.ConnectionString;
        proxy.Arm(Cut.LostRequest, request =>
        {
            bool isOpening = request.AsSpan().IndexOf("SET writer_id"u8) >= 0;
            if (isOpening)
                InSchema("UPDATE log SET transactions = transactions - 1");
            return isOpening;
        });

        using PostgresLogStore store = Open();

        Assert.False(proxy.IsArmed);
        Add(store, "b");
        Assert.Equal("ab", Letters(store));
    }

    [Fact]
    public void A_read_only_server_is_waited_for()
    {
        Options.ReconnectTimeout = TimeSpan.Zero; // a second attempt could fail for another cause: the first one's session
        Options.ConnectionString += ";Options=-c default_transaction_read_only=on";
        Refuses("reconnect_timeout has passed: 25006", () => Open());
    }

    [Fact]
    public void A_standby_is_not_read()
    {
        using var own = new PostgresServer();
        (Options.ConnectionString, Options.ReconnectTimeout) = (own.ConnectionString, TimeSpan.Zero);
        using PostgresLogStore store = Open();
        Add(store, "a");
        own.RestartAsStandby();

        Assert.Contains("is a standby", Assert.Throws<LogReadException>(() => Letters(store)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_sync_waits_for_a_locked_table()
    {
        Options.ReconnectTimeout = TimeSpan.Zero;
        using PostgresLogStore store = Open();
        Task maintenance = Task.Run(() => InSchema("""
            DO $$ BEGIN
                LOCK TABLE log;
                WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted) LOOP PERFORM pg_sleep(0.01); END LOOP;
                PERFORM pg_sleep(1);
            END $$
            """));
        WaitFor("SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'");

        Add(store, "a");

        await maintenance;
        Assert.Equal("a", Letters(store));
    }

    [Fact]
    public void A_server_without_fsync_is_refused()
    {
        using IDisposable setting = Set("fsync", "off");
        Refuses("fsync = off", () => Open());
    }

    [Theory]
    [InlineData("pg_cancel_backend")]
    [InlineData("pg_terminate_backend")]
    public async Task A_sync_waits_for_a_synchronous_standby_even_if_the_server_ends_the_wait(string end)
    {
        const string Waiting = "SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
        using PostgresLogStore store = Open();
        Task sync;
        using (Set("synchronous_standby_names", "absent"))
        {
            Server.Execute("CHECKPOINT; CHECKPOINT"); // the checkpointer puts this setting into effect
            sync = Task.Run(() => Add(store, "a"));
            object first = WaitFor(Waiting);
            Server.Execute($"SELECT {end}({first})");
            WaitFor($"{Waiting} AND pid <> {first}");
            Assert.False(sync.IsCompleted);
        }

        await sync;
        Assert.Equal("a", Letters(store));
    }

    [Fact]
    public async Task A_failover_to_the_synchronous_standby_repeats_the_commit_that_only_the_primary_had()
    {
        const string Waiting = "SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
        using PostgresLogStore store = Open();
        object? confirmed = InSchema("SELECT transactions FROM log");
        Task sync;
        using (Set("synchronous_standby_names", "absent"))
        {
            Server.Execute("CHECKPOINT; CHECKPOINT");
            sync = Task.Run(() => Add(store, "a"));
            object first = WaitFor(Waiting);
            Server.Execute($"SELECT pg_terminate_backend({first})");
            object second = WaitFor($"{Waiting} AND pid <> {first}");
            // The lock is requested first, so the store reads the schema only when it is as the standby has it.
            Task failover = Task.Run(() => InSchema(
                "BEGIN; SET LOCAL synchronous_commit = local; LOCK TABLE log; "
                + $"DELETE FROM entries; DELETE FROM groups; UPDATE log SET transactions = {confirmed}; COMMIT"));
            WaitFor("SELECT pid FROM pg_stat_activity WHERE wait_event = 'relation'");
            Server.Execute($"SELECT pg_terminate_backend({second})");
            await failover;
        }

        await sync;
        Assert.Equal("a", Letters(store));
    }

    [Fact]
    public void Reads_leave_their_connection_when_the_writer_has_connected_again()
    {
        const string Reader = "SELECT pid FROM pg_stat_activity WHERE application_name = 'moved' AND query LIKE 'SELECT index,%'";
        Options.ConnectionString += ";Application Name=moved";
        using PostgresLogStore store = Open();
        Add(store, "a");
        Assert.Equal("a", Letters(store));
        object before = WaitFor(Reader);
        Server.Execute(
            $"SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE application_name = 'moved' AND pid <> {before}");
        Add(store, "b");

        Assert.Equal("ab", Letters(store));
        Assert.NotNull(Server.Execute($"{Reader} AND pid <> {before}"));
    }

    [Fact]
    public void Of_several_hosts_none_is_chosen_that_is_read_only()
    {
        Options.ReconnectTimeout = TimeSpan.Zero;
        string host = new Npgsql.NpgsqlConnectionStringBuilder(Options.ConnectionString).Host!;
        Options.ConnectionString += $";Host={host},{host}";
        Open().Dispose();
        Options.ConnectionString += ";Options=-c default_transaction_read_only=on";
        Refuses("suitable host", () => Open());
    }

    private object WaitFor(string query)
    {
        object? found = null;
        Assert.True(SpinWait.SpinUntil(() => (found = Server.Execute(query)) is not null, Patience), query);
        return found!;
    }

    private Undo Set(string name, string value)
    {
        Change($"SET {name} = '{value}'", "=");
        return new Undo(() => Change($"RESET {name}", "<>"));

        void Change(string change, string comparison)
        {
            Server.Execute($"ALTER SYSTEM {change}");
            Server.Execute("SELECT pg_reload_conf()");
            WaitFor($"SELECT 1 WHERE current_setting('{name}') {comparison} '{value}'");
        }
    }

    private sealed class Undo(Action undo) : IDisposable
    {
        public void Dispose() => undo();
    }
}
