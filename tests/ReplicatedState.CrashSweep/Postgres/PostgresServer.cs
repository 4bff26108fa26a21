using System.Diagnostics;
using Npgsql;

namespace ReplicatedState.CrashSweep.Postgres;

/// <summary>A PostgreSQL server of its own in a temporary directory. It listens only on a socket in that directory.</summary>
public sealed class PostgresServer : IDisposable
{
    public const string Missing = "!!! POSTGRESQL IS NOT INSTALLED, so its store isn't tested: apt-get install postgresql.";
    private const string Debian = "/usr/lib/postgresql";

    private static readonly string? Programs = (Directory.Exists(Debian) ? Directory.GetDirectories(Debian) : [])
        .Select(version => Path.Combine(version, "bin"))
        .Concat(Environment.GetEnvironmentVariable("PATH")?.Split(Path.PathSeparator) ?? [])
        .FirstOrDefault(directory => File.Exists(Path.Combine(directory, "initdb")));

    private readonly string _data = Path.Combine(Path.GetTempPath(), $"postgres-{Path.GetRandomFileName()}");
    private Process? _shell;

    /// <summary>Creates and starts the server, if PostgreSQL is installed.</summary>
    public PostgresServer()
    {
        if (!IsInstalled)
            return;
        using Process init = Shell("""
            "$0/initdb" --no-sync --no-locale -E UTF8 -U admin -A trust 2>&1 &&
            printf 'local all admin trust\nlocal all all scram-sha-256\n' >"$PGDATA/pg_hba.conf"
            """);
        string said = init.StandardOutput.ReadToEnd();
        init.WaitForExit();
        if (init.ExitCode != 0)
            throw new InvalidOperationException($"initdb failed: {said}");
        Start();
    }

    public static bool IsInstalled => Programs is not null;

    public string ConnectionString => $"Host={_data};Port=5432;Username=admin;Database=postgres;Pooling=false";

    public string SocketPath => Path.Combine(_data, ".s.PGSQL.5432");

    /// <summary>Starts the server. By default it loses the last commits in a crash, so a store must ask for more.</summary>
    public void Start()
    {
        // The shell stops the server when its input ends, so also if this process is killed.
        _shell = Shell("""
            "$0/postgres" -h '' -p 5432 -k "$PGDATA" -c shared_buffers=16MB -c synchronous_commit=off >>"$PGDATA/server.log" 2>&1 &
            until "$0/pg_isready" -q -h "$PGDATA" -p 5432 -U admin -d postgres; do kill -0 $! || exit; sleep 0.02; done
            echo ready
            read -r line
            kill -QUIT $!
            wait
            """);
        if (_shell.StandardOutput.ReadLine() != "ready")
            throw new InvalidOperationException($"PostgreSQL didn't start: {File.ReadAllText(Path.Combine(_data, "server.log"))}");
    }

    /// <summary>Ends the server's processes without a checkpoint. What is only in their memory is lost.</summary>
    public void Crash()
    {
        _shell?.StandardInput.Close();
        _shell?.WaitForExit();
        _shell?.Dispose();
        _shell = null;
    }

    /// <summary>Makes the server a standby that has no primary.</summary>
    public void RestartAsStandby()
    {
        Crash();
        File.WriteAllText(Path.Combine(_data, "standby.signal"), "");
        Start();
    }

    /// <summary>Runs statements as the administrator, and returns the first value.</summary>
    public object? Execute(string sql)
    {
        using var connection = new NpgsqlConnection($"{ConnectionString};Options=-c synchronous_commit=local");
        connection.Open();
        using var command = new NpgsqlCommand(sql, connection);
        return command.ExecuteScalar();
    }

    public void Dispose()
    {
        Crash();
        if (IsInstalled)
            Directory.Delete(_data, recursive: true);
    }

    private Process Shell(string script) => Process.Start(new ProcessStartInfo("/bin/sh", ["-c", script, Programs!])
    {
        UserName = Environment.IsPrivilegedProcess ? "nobody" : null, // PostgreSQL refuses to run as root
        WorkingDirectory = "/",
        Environment = { ["PGDATA"] = _data },
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
    })!;
}
