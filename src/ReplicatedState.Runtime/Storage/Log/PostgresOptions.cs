using Microsoft.Extensions.Logging;

namespace ReplicatedState.Runtime.Storage;

/// <summary>Opens the PostgreSQL store. Its package registers this, so that other applications don't depend on Npgsql.</summary>
public delegate ILogStore PostgresStoreOpener(DataDirectory directory, PostgresOptions options, ILoggerFactory loggers);

/// <summary>Where the PostgreSQL store keeps the log: keys <c>storage.postgres_options.*</c>.</summary>
public sealed class PostgresOptions
{
    /// <summary>A connection string of Npgsql, such as <c>Host=db;Database=shop;Username=shop;Password=…</c>. Never logged.</summary>
    public string ConnectionString { get; set; } = "";

    /// <summary>
    /// The schema of this node, at most 63 bytes; created if it is missing. Empty, the default: the schema that the data directory has
    /// used so far, and at first <c>consensus_</c> followed by the node's name.
    /// </summary>
    public string Schema { get; set; } = "";

    /// <summary>How long connecting or a statement may take, rounded up to seconds: 1 second to 15 minutes. Default: 10 seconds.</summary>
    public TimeSpan CommandTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>For how long after a failure the store tries again, before the node stops. Zero: never. Default: 30 seconds.</summary>
    public TimeSpan ReconnectTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>Opens a schema that has lost commits. Only for a forced recovery, which begins a new epoch.</summary>
    internal bool AcceptsLostCommits { get; set; }
}
