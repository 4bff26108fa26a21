using System.Data.Common;
using System.Text;
using Npgsql;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.PostgreSql;

/// <summary>The server and the schema of a store: checked settings, new connections, and their name in messages.</summary>
internal sealed class Database : IDisposable
{
    public const string WayOut = $"If the log is lost, the node needs an empty schema. {Advice.ReplaceNode}";
    private const string Keys = "storage.postgres_options.";

    /// <summary>Npgsql 11 refuses them. They never affected the store, and must not keep an upgraded node from starting.</summary>
    private static readonly string[] RemovedKeywords =
        ["Multiplexing", "Write Coalescing Buffer Threshold Bytes", "WriteCoalescingBufferThresholdBytes"];

    private readonly NpgsqlDataSource _source;
    private readonly bool _readsPasswordFile;
    private volatile bool _hasConnected;
    private volatile bool _isPooled;

    public Database(PostgresOptions options, string schema)
    {
        // PostgreSQL cuts longer names, so two nodes could get one schema.
        if (Encoding.UTF8.GetByteCount(schema) is 0 or > 63 || schema.Any(char.IsControl))
            throw new InvalidConfigurationException($"{Keys}schema is '{schema}': set a name of 1 to 63 bytes without control characters.");
        if (options.CommandTimeout < TimeSpan.FromSeconds(1) || options.CommandTimeout > TimeSpan.FromMinutes(15))
            throw new InvalidConfigurationException($"{Keys}command_timeout must be between 1s and 15m.");
        if (options.ReconnectTimeout < TimeSpan.Zero)
            throw new InvalidConfigurationException($"{Keys}reconnect_timeout must not be negative.");
        NpgsqlConnectionStringBuilder settings = Parse(options.ConnectionString);
        settings.ApplicationName ??= "ReplicatedState";
        // The lock ends with the session, so closing a connection must end the session.
        settings.Pooling = settings.Enlist = false;
        settings.Timeout = settings.CommandTimeout = (int)Math.Ceiling(options.CommandTimeout.TotalSeconds);
        settings.CancellationTimeout = -1; // a timeout breaks the connection at once
        // "primary" would include a read-only one.
        // Npgsql refuses anything but "any" for a single host. The store itself waits while that host is a standby.
        settings.TargetSessionAttributes = settings.Host!.Contains(',', StringComparison.Ordinal) ? "read-write" : "any";
        // Of several hosts, Npgsql skips one for this long after a broken connection, even if it is the only primary.
        settings.HostRecheckSeconds = Math.Min(settings.HostRecheckSeconds, 1);
        Schema = schema;
        ReconnectTimeout = options.ReconnectTimeout;
        AcceptsLostCommits = options.AcceptsLostCommits;
        _readsPasswordFile = settings.Password is null && Environment.GetEnvironmentVariable("PGPASSWORD") is null;
        bool namesPorts = settings.Host.Split(',').All(NamesPort);
        Name = $"schema {Sql.Quote(schema)} of PostgreSQL at {settings.Host}{(namesPorts ? "" : $", port {settings.Port}")}";
        _source = new NpgsqlSlimDataSourceBuilder(settings.ConnectionString) { Name = "ReplicatedState" }
            .EnableTransportSecurity()
            .EnableArrays()
            .ConfigureTypeLoading(static types => types.EnableTypeLoading(false))
            .Build();
    }

    public string Schema { get; }

    /// <summary>The place of the log, without secrets.</summary>
    public string Name { get; }

    public TimeSpan ReconnectTimeout { get; }

    /// <inheritdoc cref="PostgresOptions.AcceptsLostCommits"/>
    public bool AcceptsLostCommits { get; }

    /// <summary>Whether a refused password may be amid its rotation. Npgsql reads a password file for each connection.</summary>
    public bool AwaitsNewPassword => _readsPasswordFile && _hasConnected;

    /// <summary>The start of a failure's message, because the rest may name a wrong cause. Empty on a direct connection.</summary>
    public string PoolerHint => _isPooled
        ? "The connection passes a pooler. If that is in transaction mode, it causes the following: connect directly, and change no data. "
        : "";

    public NpgsqlConnection Connect()
    {
        NpgsqlConnection connection = _source.OpenConnection();
        _hasConnected = true;
        return connection;
    }

    /// <summary>Notes whether a connection passes a pooler, which announces a process id of its own.</summary>
    public void LookForPooler(NpgsqlConnection connection) => _isPooled = connection.Holds("pg_backend_pid() <> $1", connection.ProcessID);

    public void Dispose() => _source.Dispose();

    private static bool NamesPort(string host) => host.AsSpan().Count(':') == 1 || host.Contains("]:", StringComparison.Ordinal);

    private static bool HoldsMore(string host) =>
        host.Contains('=', StringComparison.Ordinal) || host.Contains("://", StringComparison.Ordinal);

    private static NpgsqlConnectionStringBuilder Parse(string text)
    {
        try
        {
            var keys = new DbConnectionStringBuilder { ConnectionString = text };
            foreach (string removed in RemovedKeywords)
                keys.Remove(removed);
            // In libpq's form, with spaces between the keys, all the rest would be the host, which messages name.
            if (new NpgsqlConnectionStringBuilder(keys.ConnectionString) is { Host: { Length: > 0 } host } settings && !HoldsMore(host))
                return settings;
        }
        catch (Exception error) when (error is ArgumentException or FormatException or KeyNotFoundException or OverflowException)
        {
            // Npgsql's message may quote a part of the password.
        }

        string cause = text.Contains("://", StringComparison.Ordinal) ? "is a URL"
            : text.Count('=') > 1 && !text.Contains(';', StringComparison.Ordinal) ? "has no semicolons between its keys"
            : "has no Host, an unknown keyword or an invalid value";
        throw new InvalidConfigurationException(
            $"{Keys}connection_string {cause}. Write it as Host=db;Port=5432;Database=shop;Username=shop;Password='secret'.");
    }
}
