using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.PostgreSql;

/// <summary>The log of all groups of a node in one schema of PostgreSQL. Identity and snapshots stay in the data directory.</summary>
/// <remarks>
/// Writes gather in memory, and <see cref="Sync"/> commits them in one transaction. So they can be sent again after a lost connection.
/// Reads have a connection of their own. Both wait for an unavailable server until <see cref="PostgresOptions.ReconnectTimeout"/>.
/// </remarks>
public sealed class PostgresLogStore : ILogStore
{
    /// <summary>Limits the memory of a node that doesn't sync its entries, and the size of a transaction.</summary>
    private const long UnsyncedBytesMax = 8 * 1024 * 1024;

    // Never held while the server is asked. Only the storage thread changes groups, so it reads them without the lock.
    private readonly Lock _gate = new();
    private readonly Lock _readerGate = new();
    private readonly HashSet<PostgresGroup> _changed = [];
    private readonly Database _database;
    private readonly SchemaWriter _writer;
    private readonly Session _reader;
    private Dictionary<GroupId, PostgresGroup> _groups = [];
    private long _unsyncedBytes;
    private bool _hasUnsyncedSnapshot;
    private int _writerConnections;
    private volatile StorageFailedException? _failure;
    private volatile bool _disposed;

    private PostgresLogStore(DataDirectory directory, SchemaLink? link, Database database, ILogger logger)
    {
        _database = database;
        _writer = new SchemaWriter(directory, link, database, logger);
        _reader = new Session(database, _writer.CheckReader, logger);
    }

    /// <inheritdoc/>
    public IReadOnlyList<GroupId> Groups
    {
        get
        {
            lock (_gate)
                return [.. _groups.Keys.Order()];
        }
    }

    /// <summary>Opens the log of a data directory, or creates it, and checks that no entry is missing.</summary>
    /// <param name="directory">The node's data directory. It records which log is the node's.</param>
    /// <param name="options">The server and the schema.</param>
    /// <param name="logger">Is told when the server is unavailable.</param>
    /// <exception cref="InvalidConfigurationException">An option can't be used; the message names it.</exception>
    /// <exception cref="StorageFailedException">
    /// The server is unavailable or refuses, or the schema is in use, damaged, or not the one that the directory last used.
    /// </exception>
    public static PostgresLogStore Open(DataDirectory directory, PostgresOptions options, ILogger? logger = null)
    {
        LogStoreType.Require(directory, "postgres");
        SchemaLink? link = SchemaLink.Read(directory);
        string schema = options.Schema.Length > 0
            ? options.Schema
            : link?.Schema ?? (directory.HasIdentity ? $"consensus_{directory.ReadIdentity()!.Name}" : "");
        var store = new PostgresLogStore(directory, link, new Database(options, schema), logger ?? NullLogger.Instance);
        try
        {
            store._writer.Open(connection => store._groups = GroupTable.Load(connection).ToDictionary(static group => group.Id));
            return store;
        }
        catch (Exception error)
        {
            using (store)
                throw store.Fail(error);
        }
    }

    /// <inheritdoc/>
    public StoredGroup Load(GroupId group)
    {
        lock (_gate)
        {
            StoredGroup stored = Find(group).State;
            ulong commit = Math.Clamp(stored.HardState.Commit, stored.Base.Index, stored.LastIndex);
            return stored with { HardState = stored.HardState with { Commit = commit } };
        }
    }

    /// <inheritdoc/>
    public void Write(GroupId group, Persist operation)
    {
        Change(group, log => log.Write(operation));
        _unsyncedBytes += operation.Entries.Sum(static entry => entry.SizeBytes);
        if (_unsyncedBytes > UnsyncedBytesMax)
            Sync();
    }

    /// <inheritdoc/>
    public void Compact(GroupId group, LogPosition newBase) => Change(group, log => log.Compact(newBase));

    /// <inheritdoc/>
    public void SetSnapshot(GroupId group, SnapshotMeta snapshot) => Change(group, log => log.SetSnapshot(snapshot));

    /// <inheritdoc/>
    /// <remarks>Only a commit takes writes out of this process, so this is a sync.</remarks>
    public void Flush() => Sync();

    /// <inheritdoc/>
    public void Sync()
    {
        ThrowIfUnusable();
        if (_changed.Count == 0)
            return;
        try
        {
            _writer.Commit(_changed);
            if (_hasUnsyncedSnapshot)
                _writer.SaveLink();
        }
        catch (Exception error)
        {
            throw Fail(error);
        }

        lock (_gate)
        {
            foreach (PostgresGroup log in _changed)
                log.OnCommitted();
        }

        _changed.Clear();
        (_unsyncedBytes, _hasUnsyncedSnapshot) = (0, false);
    }

    /// <inheritdoc/>
    public bool Maintain()
    {
        ThrowIfUnusable();
        // Entries that nobody syncs would otherwise stay in this process.
        if (_groups.Values.FirstOrDefault(static log => log.PurgeThrough > log.Purged || log.Unsynced.Count > 0) is not { } due)
            return false;
        _changed.Add(due);
        Sync();
        return true;
    }

    /// <inheritdoc/>
    public int Read(GroupId group, ulong from, Span<Entry> into, long bytesMax)
    {
        int wanted, synced;
        List<Entry> entries;
        lock (_gate)
        {
            PostgresGroup log = Find(group);
            if (from <= log.State.Base.Index || from > log.State.LastIndex + 1)
                throw Missing(group, from);
            wanted = (int)Math.Min((ulong)into.Length, log.State.LastIndex + 1 - from);
            ulong firstInMemory = Math.Max(from, log.FirstUnsynced);
            synced = (int)Math.Min((ulong)wanted, firstInMemory - from);
            entries = log.Unsynced.GetRange((int)(firstInMemory - log.FirstUnsynced), wanted - synced);
        }

        if (synced > 0)
            entries.InsertRange(0, ReadSynced(group, from, from + (ulong)synced - 1, bytesMax));
        int count = 0;
        for (; count < wanted && (count == 0 || bytesMax > 0); count++)
        {
            if (count == entries.Count || entries[count].Index != from + (ulong)count)
                throw Missing(group, from + (ulong)count);
            bytesMax -= entries[count].SizeBytes;
            if (bytesMax < 0 && count > 0)
                break;
            into[count] = entries[count];
        }

        return count;
    }

    /// <inheritdoc/>
    public ulong TermAt(GroupId group, ulong index)
    {
        lock (_gate)
        {
            PostgresGroup log = Find(group);
            return index >= log.State.Base.Index && index <= log.State.LastIndex ? log.Terms.TermAt(index) : throw Missing(group, index);
        }
    }

    /// <summary>Closes the connections, which frees the schema. Unsynced writes are synced first, unless the store has failed.</summary>
    /// <exception cref="StorageFailedException">The last sync failed, and the store had not failed before.</exception>
    public void Dispose()
    {
        if (_disposed)
            return;
        try
        {
            if (_failure is null)
                Sync();
        }
        finally
        {
            _disposed = true;
            lock (_readerGate)
                _reader.Dispose();
            using (_database)
                _writer.Dispose();
        }
    }

    private List<Entry> ReadSynced(GroupId group, ulong from, ulong through, long bytesMax)
    {
        lock (_readerGate)
        {
            ThrowIfUnusable();
            // A former primary may keep its sessions and answer with rows that have been replaced since.
            int connections = _writer.Connections;
            if (connections != _writerConnections)
                _reader.Dispose();
            _writerConnections = connections;
            try
            {
                List<Entry> entries = [];
                _reader.Run(connection => entries = EntryTable.Read(connection, group, from, through, bytesMax));
                return entries;
            }
            catch (Exception error) when (error is NpgsqlException or InvalidDataException or StorageFailedException)
            {
                throw new LogReadException($"Group {group} can't be read from the {_database.Name}: {error.Message}", error);
            }
        }
    }

    private void Change(GroupId group, Action<PostgresGroup> change)
    {
        lock (_gate)
        {
            PostgresGroup log = _groups[group] = Find(group);
            _changed.Add(log);
            try
            {
                ulong snapshot = log.State.Snapshot.Index;
                change(log);
                _hasUnsyncedSnapshot |= log.State.Snapshot.Index != snapshot;
            }
            catch (Exception error)
            {
                throw Fail(error);
            }
        }
    }

    private PostgresGroup Find(GroupId group)
    {
        ThrowIfUnusable();
        return _groups.GetValueOrDefault(group) ?? new PostgresGroup(group, StoredGroup.Empty);
    }

    private LogReadException Missing(GroupId group, ulong index) => new($"Group {group} holds no entry {index} in the {_database.Name}.");

    private void ThrowIfUnusable()
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        if (_failure is { } first)
            throw new StorageFailedException($"The log store stopped at an earlier failure. {first.Message}", first);
    }

    private StorageFailedException Fail(Exception error) => _failure ??= error switch
    {
        StorageFailedException known => known,
        InvalidDataException => new($"{_database.PoolerHint}The {_database.Name} is damaged: {error.Message}. {Database.WayOut}", error),
        PostgresException { SqlState: PostgresErrorCodes.InvalidPassword } => new(
            $"The {_database.Name} can't be used: {error.Message}. A connection string is read at the start; a Passfile in it is read "
            + "for each connection, so use that for a password that changes.",
            error),
        _ => new($"{_database.PoolerHint}The {_database.Name} can't be used: {error.Message}", error),
    };
}
