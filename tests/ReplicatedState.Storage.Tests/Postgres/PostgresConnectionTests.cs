using Microsoft.Extensions.Logging;
using Npgsql;
using ReplicatedState.CrashSweep.Postgres;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.PostgreSql;

namespace ReplicatedState.Storage.Tests.Postgres;

/// <summary>Passwords, poolers and hosts.</summary>
public sealed class PostgresConnectionTests(PostgresServer server) : PostgresTest(server), IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("pgpass-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_rotated_password_is_read_from_its_file_also_if_the_file_changes_late()
    {
        string file = Path.Combine(_folder, "pgpass");
        await File.WriteAllTextAsync(file, "*:*:*:filed:first");
        Server.Execute($"CREATE ROLE filed LOGIN PASSWORD 'first'; CREATE SCHEMA {Options.Schema} AUTHORIZATION filed");
        Options.ConnectionString += $";Username=filed;Passfile={file}";
        var log = new FirstWarning();
        using var directory = DataDirectory.Open(Disk, "/data");
        using var store = PostgresLogStore.Open(directory, Options, log);
        Add(store, "a");
        Server.Execute("ALTER ROLE filed PASSWORD 'second'");

        // The reader has no connection yet, so its first failure is the password.
        Task<string> letters = Task.Run(() => Letters(store));
        Assert.Same(log.Text, await Task.WhenAny(log.Text, letters));
        Assert.Contains("28P01", await log.Text, StringComparison.Ordinal);
        await File.WriteAllTextAsync($"{file}.new", "*:*:*:filed:second");
        File.Move($"{file}.new", file, overwrite: true);

        Assert.Equal("a", await letters);
        EndSessions();
        Add(store, "b");
    }

    [Fact]
    public void A_rotated_password_in_the_connection_string_stops_the_store_with_advice()
    {
        Server.Execute($"CREATE ROLE inline LOGIN PASSWORD 'first'; CREATE SCHEMA {Options.Schema} AUTHORIZATION inline");
        Options.ConnectionString += ";Username=inline;Password=first";
        using PostgresLogStore store = Open();
        Server.Execute("ALTER ROLE inline PASSWORD 'second'");
        EndSessions();
        Refuses("Passfile", () => Add(store, "a"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_failure_names_a_pooler_if_there_is_one(bool isPooled)
    {
        using var proxy = new CuttingProxy(Server) { HidesProcessId = isPooled };
        Options.ConnectionString = proxy.ConnectionString;
        using PostgresLogStore store = Open();
        Add(store, "a");
        InSchema("ALTER TABLE log RENAME TO elsewhere"); // as in a session with another search path

        string message = Assert.Throws<StorageFailedException>(() => Add(store, "b")).Message;

        Assert.Equal(isPooled, message.StartsWith("The connection passes a pooler", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("127.0.0.1,127.0.0.1", ", port PORT")]
    [InlineData("127.0.0.1:PORT,127.0.0.1", ", port PORT")]
    [InlineData("127.0.0.1:PORT,127.0.0.1:PORT", "")]
    public void Messages_name_the_default_port_only_if_a_host_uses_it(string hosts, string rest)
    {
        using var proxy = new CuttingProxy(Server);
        string port = $"{new NpgsqlConnectionStringBuilder(proxy.ConnectionString).Port}";
        Options.ConnectionString = $"{proxy.ConnectionString};Host={hosts.Replace("PORT", port, StringComparison.Ordinal)}";
        Open().Dispose();
        InSchema("UPDATE log SET format = 2");

        Refuses($"at {hosts}{rest} has another format".Replace("PORT", port, StringComparison.Ordinal), () => Open());
    }

    private sealed class FirstWarning : ILogger
    {
        private readonly TaskCompletionSource<string> _text = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<string> Text => _text.Task;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            _text.TrySetResult(formatter(state, exception));
    }
}
