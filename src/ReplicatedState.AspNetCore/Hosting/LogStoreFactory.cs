using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Observability;
using ReplicatedState.Runtime.Formation;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;

namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>Opens the log store that <c>storage.type</c> names.</summary>
internal sealed class LogStoreFactory(NodeConfiguration configuration, TolerantLoggers loggers, PostgresStoreOpener? openPostgres = null)
{
    public static ZoneTreeLogStoreOptions ZoneTreeOptionsOf(StorageSection storage) => new()
    {
        SegmentBytes = storage.MemTableSize,
        FrozenBytesMax = storage.MemTableSize * storage.MemTables,
        MergeOnOpen = storage.CompactOnStart,
    };

    /// <summary>The journal keeps no entries in memory, so its log may grow longer, and snapshots take less of the time.</summary>
    public static long SnapshotLogBytesOf(StorageSection storage) =>
        TypeOf(storage) == "journal" ? 64L * 1024 * 1024 : new RaftOptions().SnapshotLogBytes;

    public ILogStore Open(DataDirectory directory)
    {
        StorageSection storage = configuration.Options.Storage;
        string type = TypeOf(storage);
        LogStoreType.Require(directory, type);
        if (type != "memory")
            MissingLog.RefuseWithoutFiles(directory, type == "postgres" ? $"its file {LogStoreType.PostgresFile}" : "the log");
        if (type == "zonetree" && LogStoreType.Of(directory) is null)
            SharedMapping.Require(directory.Disk, directory.Path);
        return type switch
        {
            "memory" when directory.ReadIdentity() is { ClusterGuid: not null, AwaitsLog: false } => throw new StorageFailedException(
                $"storage.type is 'memory', and a node has run in the data directory {directory.Path} before. A log in memory ends with "
                + "its process: set storage.path to an empty directory for each start, or choose another store."),
            "memory" => new MemoryLogStore(),
            "journal" => JournalLogStore.Open(directory.Disk, directory.LogPath, new() { RecordsNewestSegment = true }),
            "postgres" => openPostgres?.Invoke(directory, storage.Postgres, loggers) ?? throw new InvalidConfigurationException(
                "storage.type is 'postgres': add the package ReplicatedState.Storage.PostgreSql to the application, "
                + "and call builder.Services.AddPostgresLogStore()."),
            _ => ZoneTreeLogStore.Open(
                directory.Disk, directory.LogPath, ZoneTreeOptionsOf(storage), loggers.CreateLogger<ZoneTreeLogStore>()),
        };
    }

    private static string TypeOf(StorageSection storage) => storage.Type switch
    {
        "badger" or "boltdb" or "pebble" => "zonetree",
        "file" => "journal",
        _ => storage.Type,
    };
}
