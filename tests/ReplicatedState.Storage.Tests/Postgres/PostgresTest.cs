using ReplicatedState.Consensus;
using ReplicatedState.CrashSweep.Postgres;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.PostgreSql;
using ReplicatedState.Testing;
using static ReplicatedState.Storage.Tests.Log.Operations;

namespace ReplicatedState.Storage.Tests.Postgres;

[CollectionDefinition(nameof(PostgresServer))]
public sealed class SharedServer : ICollectionFixture<PostgresServer>;

/// <summary>Gives a test a data directory and a schema of its own.</summary>
[Collection(nameof(PostgresServer))]
public abstract class PostgresTest
{
    protected static readonly GroupId Group = new(1);
    protected static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    protected PostgresTest(PostgresServer server)
    {
        Assert.SkipUnless(PostgresServer.IsInstalled, PostgresServer.Missing);
        Server = server;
        Options = new PostgresOptions
        {
            ConnectionString = server.ConnectionString,
            Schema = $"test_{Guid.NewGuid():N}",
            CommandTimeout = Patience,
            ReconnectTimeout = Patience,
        };
    }

    protected PostgresServer Server { get; }

    protected PostgresOptions Options { get; }

    protected SimulatedDisk Disk { get; } = new(1);

    /// <summary>Appends an entry for each letter, and syncs.</summary>
    protected static void Add(ILogStore store, string letters)
    {
        ulong next = store.Load(Group).LastIndex + 1;
        store.Write(Group, Append([.. letters.Select(letter => Entry(next++, 1, $"{letter}"))]).With(new HardState(1, default, 0)));
        store.Sync();
    }

    protected static string Letters(ILogStore store)
    {
        var entries = new Entry[100];
        return string.Concat(entries[..store.Read(Group, store.Load(Group).Base.Index + 1, entries, long.MaxValue)].Select(e => e.Text()));
    }

    protected static void Refuses(string cause, Action action) =>
        Assert.Contains(cause, Assert.Throws<StorageFailedException>(action).Message, StringComparison.Ordinal);

    protected PostgresLogStore Open(SimulatedDisk? disk = null)
    {
        using var directory = DataDirectory.Open(disk ?? Disk, "/data");
        return PostgresLogStore.Open(directory, Options);
    }

    protected object? InSchema(string sql) => Server.Execute($"SET search_path = {Options.Schema}; {sql}");

    protected void EndSessions() =>
        Server.Execute("SELECT pg_terminate_backend(pid, 90000) FROM pg_stat_activity WHERE application_name = 'ReplicatedState'");
}
