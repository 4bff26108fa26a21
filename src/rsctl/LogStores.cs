using System.CommandLine;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.PostgreSql;
using ReplicatedState.Storage.ZoneTree;

namespace ReplicatedState.Cli;

/// <summary>Opens the log store that <c>--store</c> names.</summary>
internal static class LogStores
{
    // The variables that a node reads. As an argument, the password would show in the list of processes.
    private const string ConnectionVariable = "CONSENSUS_STORAGE__POSTGRES_OPTIONS__CONNECTION_STRING";
    private const string SchemaVariable = "CONSENSUS_STORAGE__POSTGRES_OPTIONS__SCHEMA";
    private const string TimeoutVariable = "CONSENSUS_STORAGE__POSTGRES_OPTIONS__COMMAND_TIMEOUT";

    public static Option<string> CreateOption() => new Option<string>("--store")
    {
        Description = "The log store. auto: the one that wrote the directory, and zonetree for a new one.",
        DefaultValueFactory = static _ => "auto",
    }.OneOf("auto", "zonetree", "journal", "postgres");

    public static ILogStore Open(DataDirectory directory, string type, bool acceptsLostCommits = false)
    {
        string? found = LogStoreType.Of(directory);
        if (type != "auto" && found is not null && found != type)
            throw new StorageFailedException($"The log of {directory.Path} was written by the store '{found}': leave --store out.");
        if (found is null && type is "auto" or "zonetree")
            SharedMapping.Require(directory.Disk, directory.Path);
        return (found ?? type) switch
        {
            "journal" => JournalLogStore.Open(directory.Disk, directory.LogPath, new() { RecordsNewestSegment = found is null }),
            "postgres" => PostgresLogStore.Open(directory, ReadPostgresOptions(acceptsLostCommits)),
            _ => ZoneTreeLogStore.Open(directory.Disk, directory.LogPath),
        };
    }

    public static ILogStore OpenExisting(DataDirectory directory, string type, bool acceptsLostCommits = false) =>
        LogStoreType.Of(directory) is not null
            ? Open(directory, type, acceptsLostCommits)
            : throw new StorageFailedException($"The data directory {directory.Path} holds no log ({directory.LogPath}).");

    private static PostgresOptions ReadPostgresOptions(bool acceptsLostCommits) => new()
    {
        ConnectionString = Environment.GetEnvironmentVariable(ConnectionVariable)
            ?? throw new StorageFailedException($"The log is in PostgreSQL: set {ConnectionVariable}."),
        Schema = Environment.GetEnvironmentVariable(SchemaVariable) ?? "",
        CommandTimeout = Environment.GetEnvironmentVariable(TimeoutVariable) is { Length: > 0 } timeout
            ? GlobalOptions.DurationOf(TimeoutVariable, timeout)
            : new PostgresOptions().CommandTimeout,
        ReconnectTimeout = TimeSpan.Zero,
        AcceptsLostCommits = acceptsLostCommits,
    };
}
