using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Npgsql;

namespace ReplicatedState.Storage.PostgreSql;

/// <summary>The advisory lock of a schema. Its holder knows that every transaction of the previous holder has ended.</summary>
internal sealed class SchemaLock(Database database)
{
    /// <summary>The session of a killed process needs a moment to end.</summary>
    private const int Attempts = 8;

    private readonly long _key =
        BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes($"ReplicatedState {database.Schema}")));

    private (int Process, DateTime Start)? _ownSession;

    /// <exception cref="StorageFailedException">Another process has the lock.</exception>
    public void Take(NpgsqlConnection connection)
    {
        // A login may switch to the schema's owner, which can neither see nor end the login's sessions.
        connection.Execute("SET ROLE NONE");
        // The server may not know yet that the previous connection is gone. The start time tells its session from a reused process id.
        const string Terminate = "count(pg_terminate_backend(pid)) > 0 FROM pg_stat_activity WHERE pid = $1 AND backend_start = $2";
        if (_ownSession is { } previous && connection.Holds(Terminate, previous.Process, previous.Start))
            throw new TimeoutException("the previous session of this node is still ending");
        _ownSession = connection.Query(
            "SELECT pid, backend_start FROM pg_stat_activity WHERE pid = pg_backend_pid()",
            static row => (row.GetInt32(0), row.GetDateTime(1)))[0];
        connection.Execute("RESET ROLE");

        connection.Execute("SET lock_timeout = 500");
        for (int attempt = 0; attempt < Attempts; attempt++)
        {
            try
            {
                connection.Execute("SELECT pg_advisory_lock($1) IS NULL", _key);
                connection.Execute("RESET lock_timeout");
                return;
            }
            catch (PostgresException error) when (error.SqlState == PostgresErrorCodes.LockNotAvailable)
            {
            }
        }

        throw new StorageFailedException(
            $"{database.PoolerHint}The {database.Name} is in use by another process. "
            + "Give each node its own storage.postgres_options.schema.")
        {
            IsInUse = true,
        };
    }
}
