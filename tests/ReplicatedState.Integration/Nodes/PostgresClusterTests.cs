using Microsoft.Extensions.DependencyInjection;
using ReplicatedState.Client;
using ReplicatedState.CrashSweep.Postgres;
using ReplicatedState.Integration.Pages;

namespace ReplicatedState.Integration.Nodes;

public sealed class PostgresClusterTests
{
    private const string ConnectionVariable = "CONSENSUS_STORAGE__POSTGRES_OPTIONS__CONNECTION_STRING";

    [Fact]
    public async Task A_cluster_whose_database_crashes_under_load_executes_every_command_once()
    {
        Assert.SkipUnless(PostgresServer.IsInstalled, PostgresServer.Missing);
        using var server = new PostgresServer();
        await using var nodes = new TableTrio(builder =>
        {
            builder.Services.AddPostgresLogStore();
            builder.Configuration["consensus:storage:type"] = "postgres";
            builder.Configuration["consensus:storage:postgres_options:connection_string"] = server.ConnectionString;
            builder.Configuration["consensus:storage:postgres_options:reconnect_timeout"] = "90s";
            builder.Configuration["consensus:raft:log_cache_size"] = "64";
        });
        await nodes.StartAsync();
        await using ReplicatedStateClient client = nodes.Connect(configure: options => options.CallTimeout = Eventually.Patience);
        ITableClient table = TableTrio.TableOf(client);
        await table.FillAsync(1, 1);
        await nodes.ShutDownAsync(2);

        long[] marks = new long[600];
        await Parallel.ForAsync(0, marks.Length, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (call, _) =>
        {
            if (call == marks.Length / 2)
            {
                server.Crash();
                server.Start();
            }

            marks[call] = await table.MarkAsync(CancellationToken.None);
        });
        Assert.Equal(Enumerable.Range(1, marks.Length).Select(mark => (long)mark), marks.Order());

        // The third node gets what it missed from the schema of the second.
        await nodes.StartAsync(2);
        await nodes.ShutDownAsync(0);
        Assert.Equal(601, await table.MarkAsync());
        Assert.Equal(true, server.Execute("SELECT count(*) > 601 FROM consensus_n3.entries"));

        string[] dump = ["log", "dump", "--data", nodes.DataOf(0)];
        await Rsctl.RunWithAsync([], dump).FailsAsync(1, ConnectionVariable);
        Assert.Matches(@"\b600\b", await Rsctl.RunWithAsync([(ConnectionVariable, server.ConnectionString)], dump).SucceedsAsync());
        (string, string) timeout = ("CONSENSUS_STORAGE__POSTGRES_OPTIONS__COMMAND_TIMEOUT", "16m");
        await Rsctl.RunWithAsync([(ConnectionVariable, server.ConnectionString), timeout], dump).FailsAsync(2, "between 1s and 15m");

        server.Execute("UPDATE consensus_n1.log SET transactions = transactions - 10");
        (string, string)[] variables = [(ConnectionVariable, server.ConnectionString)];
        string[] recover = ["recover", "force-new-cluster", "--data", nodes.DataOf(0), "--yes"];
        await Rsctl.RunWithAsync(variables, recover).FailsAsync(1, "--accept-lost-commits");
        await Rsctl.RunWithAsync(variables, [.. recover, "--accept-lost-commits"]).SucceedsAsync();
        await Rsctl.RunWithAsync(variables, dump).SucceedsAsync();
    }
}
