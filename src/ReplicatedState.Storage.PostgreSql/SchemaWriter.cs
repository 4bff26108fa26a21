using Microsoft.Extensions.Logging;
using Npgsql;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.PostgreSql;

/// <summary>Owns a schema, and commits each transaction to it exactly once, across lost connections.</summary>
/// <remarks>
/// The table <c>log</c> has one row, which every transaction updates: the process that writes, and the number of transactions. After a
/// reconnect, the row tells whether the last transaction committed, whether the server has lost commits, and whether another process
/// wrote while the lock was free. Its column <c>linked</c> is the count in the <see cref="SchemaLink"/> of the last writer of
/// entries, which shows an older copy of the data directory.
/// </remarks>
internal sealed class SchemaWriter : IDisposable
{
    private const int Format = 1;

    /// <summary>The count leaps by this after lost commits, so that the server that has them is refused from then on.</summary>
    private const long LostCommitsGap = 1L << 40;

    private readonly long _writerId = (long)new SystemEntropy().DrawUInt64();
    private readonly DataDirectory _directory;
    private readonly Database _database;
    private readonly SchemaLock _lock;
    private readonly Session _session;
    private SchemaLink? _link;

    /// <summary>The count on the server, as last seen. It may include commits that a synchronous standby lacks.</summary>
    private long _transactions;

    /// <summary>The count of the last commit that succeeded. No server may have less.</summary>
    private long _confirmed;

    /// <summary>The highest count that was sent. None is used twice, so a former primary can't match a later commit by chance.</summary>
    private long _sent;
    private int _connections;
    private bool _isNewConnection;
    private bool _isOpen;
    private bool _hasWritten;
    private string? _warning;

    public SchemaWriter(DataDirectory directory, SchemaLink? link, Database database, ILogger logger)
    {
        _directory = directory;
        _link = link;
        _confirmed = database.AcceptsLostCommits ? 0 : link?.Transactions ?? 0;
        _database = database;
        _lock = new SchemaLock(database);
        _session = new Session(database, Prepare, logger);
    }

    /// <summary>On how many connections the writer has committed, each perhaps to another server. Any thread.</summary>
    public int Connections => Volatile.Read(ref _connections);

    /// <summary>Takes the schema over, or creates it, and lets the caller read it.</summary>
    public void Open(Action<NpgsqlConnection> read)
    {
        _session.Run(connection =>
        {
            // Behind a pooler in transaction mode, a statement can reach the schema of another node.
            connection.Execute("UPDATE log SET writer_id = $1 WHERE log_id = $2", _writerId, _link!.LogId);
            read(connection);
            // A commit of a dry run would make up for a lost one, and the node would start.
            if (_transactions < _link.Transactions)
                _sent = _link.Transactions + LostCommitsGap;
            else
                Transact(connection, []);
        });
        _isOpen = true;
    }

    /// <summary>Commits the unsynced changes of groups.</summary>
    public void Commit(IReadOnlyCollection<PostgresGroup> groups)
    {
        // Not when the store opens: a tool that only reads a clone must not tie the directory to it.
        if (!_hasWritten)
            SaveLink();
        _hasWritten = true;
        long before = _transactions;
        // A commit whose answer was lost may not have reached a synchronous standby. An empty transaction behind it waits for that.
        _session.Run(connection => Transact(connection, _transactions == before ? groups : []));
        // This commit has leapt over lost ones. Their server must be refused even if this process is killed.
        if (before < _link!.Transactions)
            SaveLink();
    }

    /// <summary>Checks a connection for reading. Even a synchronous standby shows a commit only later. Any thread.</summary>
    public void CheckReader(NpgsqlConnection connection)
    {
        RequirePrimary(connection);
        Check(connection);
    }

    /// <summary>Records in the data directory how far the schema is, so that no start accepts an older copy of it.</summary>
    public void SaveLink()
    {
        // The next process doesn't know which counts were sent, so it must refuse a server that lacks even unconfirmed ones.
        SchemaLink link = _link! with { Transactions = Math.Max(_link.Transactions, _transactions), Schema = _database.Schema };
        if (link != _link)
            link.Write(_directory);
        _link = link;
    }

    public void Dispose()
    {
        _session.Dispose();
        if (_hasWritten)
            SaveLink();
    }

    private static void RequirePrimary(NpgsqlConnection connection)
    {
        if (connection.Holds("pg_is_in_recovery()"))
            throw new TimeoutException("the server is a standby that hasn't been promoted");
    }

    /// <summary>Checks that a server has this log with all its commits, and returns its row.</summary>
    private (long WriterId, long Transactions) Check(NpgsqlConnection connection)
    {
        long known = Volatile.Read(ref _confirmed);
        if (connection.Query("SELECT format FROM log", static row => row.GetInt32(0)) is not [Format])
            throw Refusal("has another format. Start the release that wrote it.");
        (long logId, long writerId, long transactions) = connection.Query(
            "SELECT log_id, writer_id, transactions FROM log", static row => (row.GetInt64(0), row.GetInt64(1), row.GetInt64(2)))[0];
        if (logId != _link?.LogId)
        {
            throw Refusal(
                $"holds the log of another data directory than {_directory.Path}. Is this node's volume mounted? Give each node its own "
                + "storage.postgres_options.schema. If the directory was emptied to replace the member, rename or drop the schema too.");
        }

        if (transactions < known)
        {
            throw Refusal(
                $"has lost commits: it has {transactions} of {known}. Is this the server that the node last wrote to? Was the database "
                + $"restored, or an asynchronous standby promoted? {Database.WayOut} If no member has kept its "
                + "commits, restore a backup, or recover by force with --accept-lost-commits.");
        }

        return (writerId, transactions);
    }

    private void Prepare(NpgsqlConnection connection)
    {
        // If this server has lost commits, the next start must know that too, however this process ends.
        if (_isOpen)
            SaveLink();
        connection.Notice += (_, e) => _warning = e.Notice.InvariantSeverity == "WARNING" ? e.Notice.MessageText : _warning;
        connection.Execute("SET synchronous_commit = on; SET client_min_messages = warning");
        if (connection.Holds("current_setting('fsync') = 'off'"))
            throw Refusal("is on a server with fsync = off, which loses commits in a power failure. Set fsync = on.");
        RequirePrimary(connection);
        _lock.Take(connection);
        if (connection.Holds("to_regclass('log') IS NULL"))
            Create(connection);
        (long writerId, long transactions) = Check(connection);
        if (_isOpen && (writerId != _writerId || transactions > _sent))
            throw TakenOver();
        // After a forced recovery, the old identity with the new log would lead beside the old cluster.
        if (connection.Holds("linked > $1 FROM log", _link!.Transactions))
        {
            throw Refusal(
                $"is newer than the data directory {_directory.Path}, which is an older copy. Use the directory that wrote last, "
                + $"or restore the schema of the same moment. {Database.WayOut}");
        }

        (_transactions, _sent) = (transactions, Math.Max(_sent, transactions));
        _isNewConnection = true;
    }

    private void Create(NpgsqlConnection connection)
    {
        // The search path hides a schema that the role may not use.
        if (connection.Holds("count(*) > 0 FROM pg_namespace WHERE nspname = $1 AND current_schema() IS NULL", _database.Schema))
            throw Refusal("can't be used: permission denied. Connect with the role that owns it.");
        if (_confirmed > 0 || _link is { Transactions: > 0 })
        {
            throw Refusal(
                $"holds no log, but the data directory {_directory.Path} had one in the schema {Sql.Quote(_link!.Schema)}. "
                + $"Check storage.postgres_options. {Database.WayOut}");
        }

        connection.Execute("BEGIN");
        // IF NOT EXISTS would ask for the right to create schemas, also of a role that was given one.
        if (connection.Holds("current_schema() IS NULL"))
            connection.Execute($"CREATE SCHEMA {Sql.Quote(_database.Schema)}");
        connection.Execute(
            "CREATE TABLE log (format int PRIMARY KEY, log_id bigint NOT NULL, writer_id bigint NOT NULL, transactions bigint NOT NULL, "
            + "linked bigint NOT NULL)");
        connection.Execute(GroupTable.Definition);
        connection.Execute(EntryTable.Definition);
        // The file comes first: a schema without it would look like that of another node.
        (_link = new SchemaLink(_writerId, 0, _database.Schema)).Write(_directory);
        connection.Execute("INSERT INTO log VALUES ($1, $2, $2, 0, 0)", Format, _writerId);
        connection.Execute("COMMIT");
    }

    private void Transact(NpgsqlConnection connection, IReadOnlyCollection<PostgresGroup> groups)
    {
        using var batch = new NpgsqlBatch(connection);
        batch.Add("BEGIN ISOLATION LEVEL READ COMMITTED");
        NpgsqlBatchCommand count = batch.Add(
            "UPDATE log SET transactions = $4, linked = greatest(linked, $3) WHERE writer_id = $1 AND transactions = $2",
            _writerId,
            _transactions,
            groups.Count > 0 ? _link!.Transactions : 0,
            ++_sent);
        GroupTable.Save(batch, groups);
        foreach (PostgresGroup group in groups)
            EntryTable.Delete(batch, group);
        batch.ExecuteNonQuery();
        if (count.Rows != 1)
        {
            Check(connection); // the database may have been restored under the open connection
            throw TakenOver();
        }

        EntryTable.Copy(connection, groups);
        _warning = null;
        connection.Execute("COMMIT");
        // If the wait for a synchronous standby is cancelled, COMMIT succeeds with a warning.
        if (_warning is not null)
            throw new TimeoutException(_warning);
        Volatile.Write(ref _confirmed, _transactions = _sent);
        if (Interlocked.Exchange(ref _isNewConnection, false))
            Interlocked.Increment(ref _connections);
    }

    private StorageFailedException TakenOver() =>
        Refusal("was written by another process. Does a node run on a copy of this data directory? Keep only one of the two.");

    private StorageFailedException Refusal(string what) => new($"{_database.PoolerHint}The {_database.Name} {what}");
}
