using ReplicatedState.Consensus;
using ReplicatedState.CrashSweep.Workload;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.PostgreSql;
using ReplicatedState.Testing;

namespace ReplicatedState.CrashSweep.Postgres;

/// <summary>
/// Sweeps the PostgreSQL store. Its operations are requests to a real server, and a point breaks the connection at one of them. A store
/// that may reconnect must hide the fault. One that may not ends like a killed process.
/// </summary>
internal sealed class PostgresSweep(PostgresServer server)
{
    /// <summary>More than the requests of creating or opening a schema and reading it.</summary>
    private const int OpeningRequests = 36;

    /// <summary>The requests of three transactions.</summary>
    private const int WritingRequests = 15;

    /// <summary>The points of one seed: one while the schema is created, two while it is opened, and one for each later request.</summary>
    public IEnumerable<Point> Run(ulong seed)
    {
        var random = new SeededRandom(seed);
        var model = new LogModel();
        using var proxy = new CuttingProxy(server);
        using var directory = DataDirectory.Open(new SimulatedDisk(seed), "/data");
        // Ends the half-open sessions of the previous seed.
        server.Execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'ReplicatedState'");
        server.Execute("DROP SCHEMA IF EXISTS sweep CASCADE");
        for (int point = 0; point < 3; point++)
            yield return Try(whileOpening: true, random.Between(1, OpeningRequests));
        for (int request = 1; request <= WritingRequests; request++)
            yield return Try(whileOpening: false, request);

        Point Try(bool whileOpening, int request)
        {
            Cut cut = random.Chance(30)
                ? Cut.ServerCrash
                : random.OneOf(Cut.LostRequest, Cut.TornRequest, Cut.LostAnswer, Cut.HalfOpenConnection);
            bool reconnects = cut == Cut.HalfOpenConnection || random.Chance(500);
            return Point.Of($"{cut}", () =>
            {
                try
                {
                    if (whileOpening)
                        proxy.Arm(cut, _ => --request == 0);
                    using PostgresLogStore store = Open(directory, proxy.ConnectionString, reconnects);
                    if (whileOpening)
                        model.Verify(store);
                    else
                        proxy.Arm(cut, _ => --request == 0);
                    var workload = new LogWorkload(store, model, random.NextUInt64());
                    while (proxy.IsArmed)
                        workload.Run(syncs: 1);
                    workload.Run(syncs: 1);
                }
                catch (Exception error) when (error is StorageFailedException or LogReadException && !reconnects && !proxy.IsArmed)
                {
                }

                using PostgresLogStore reopened = Open(directory, server.ConnectionString, reconnects: false);
                model.Verify(reopened);
                return Outcome.Intact;
            });
        }
    }

    private static PostgresLogStore Open(DataDirectory directory, string connection, bool reconnects) =>
        PostgresLogStore.Open(directory, new PostgresOptions
        {
            ConnectionString = connection,
            Schema = "sweep",
            CommandTimeout = TimeSpan.FromMinutes(2),
            ReconnectTimeout = TimeSpan.FromMinutes(reconnects ? 2 : 0),
        });
}
