using System.Data;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace ReplicatedState.Storage.PostgreSql;

/// <summary>A connection that is opened again after a failure. Used by one thread at a time.</summary>
/// <param name="database">The server.</param>
/// <param name="prepare">Runs first on each new connection.</param>
/// <param name="logger">Is told of outages.</param>
internal sealed partial class Session(Database database, Action<NpgsqlConnection> prepare, ILogger logger) : IDisposable
{
    private const int AttemptsPerWarning = 20;
    private const int PauseMsMax = 250;
    private NpgsqlConnection? _connection;

    /// <summary>Runs work, and repeats it on a new connection after a failure that may pass, until the reconnect timeout.</summary>
    public void Run(Action<NpgsqlConnection> work)
    {
        TimeProvider time = TimeProvider.System;
        long? failedAt = null;
        for (int attempt = 0; ; attempt++)
        {
            try
            {
                work(_connection ?? Connect());
                if (failedAt is null)
                    return;
                TimeSpan outage = time.GetElapsedTime(failedAt.Value);
                LogReconnected(database.Name, outage.TotalSeconds);
                return;
            }
            catch (Exception error)
            {
                bool mayPass = MayPass(error);
                Dispose();
                if (!mayPass)
                    throw;
                string cause = error.InnerException is null ? error.Message : $"{error.Message}: {error.GetBaseException().Message}";
                TimeSpan left = database.ReconnectTimeout - time.GetElapsedTime(failedAt ??= time.GetTimestamp());
                if (left <= TimeSpan.Zero)
                {
                    throw new StorageFailedException(
                        $"The {database.Name} is unavailable, and storage.postgres_options.reconnect_timeout has passed: {cause}", error);
                }

                if (attempt % AttemptsPerWarning == 0)
                    LogUnavailable(database.Name, cause.TrimEnd('.'), left.TotalSeconds);
                Task.Delay(TimeSpan.FromMilliseconds(Math.Min(attempt * 25L, PauseMsMax)), time).Wait();
            }
        }
    }

    /// <summary>Ends the connection. The server rolls back an open transaction.</summary>
    public void Dispose()
    {
        _connection?.Dispose();
        _connection = null;
    }

    /// <summary>
    /// Npgsql's own judgement isn't enough. It writes a batch on another thread, so a lost connection can also show as a disposed stream.
    /// </summary>
    private bool MayPass(Exception error) => _connection is { State: ConnectionState.Closed or ConnectionState.Broken } || error switch
    {
        PostgresException answer => answer.IsTransient
            || answer.SqlState is PostgresErrorCodes.QueryCanceled or PostgresErrorCodes.ReadOnlySqlTransaction
            || (answer.SqlState == PostgresErrorCodes.InvalidPassword && database.AwaitsNewPassword),
        _ => error is NpgsqlException or SocketException or TimeoutException,
    };

    private NpgsqlConnection Connect()
    {
        _connection = database.Connect();
        database.LookForPooler(_connection);
        // Statements name their tables without the schema.
        _connection.Execute("SELECT set_config('search_path', $1, false)", Sql.Quote(database.Schema));
        // An idle node must keep its lock. Servers before version 14 lack the setting.
        _connection.Execute("SELECT set_config(name, '0', false) FROM pg_settings WHERE name = 'idle_session_timeout'");
        // Keepalives free the lock of a host that has lost its power, and keep an idle reader's connection open through a firewall.
        _connection.Execute("SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 5; SET tcp_keepalives_count = 3");
        // None are sent while an answer is unacknowledged. Servers before version 12 lack the setting.
        _connection.Execute("SELECT set_config(name, '25000', false) FROM pg_settings WHERE name = 'tcp_user_timeout'");
        prepare(_connection);
        return _connection;
    }

    [LoggerMessage(240, LogLevel.Warning, "The {Place} is unavailable: {Cause}. The node tries again for {Seconds:0} s. Check the server.")]
    private partial void LogUnavailable(string place, string cause, double seconds);

    [LoggerMessage(241, LogLevel.Information, "The {Place} is available again after {Seconds:0.0} s.")]
    private partial void LogReconnected(string place, double seconds);
}
