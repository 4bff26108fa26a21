using ReplicatedState;

namespace BankSample.Node;

/// <summary>One node: an ordinary ASP.NET Core application that hosts a replica of the bank.</summary>
internal static class BankNode
{
    /// <summary>Runs the node until it is asked to stop.</summary>
    /// <param name="name">The node's name.</param>
    /// <param name="data">The node's data directory.</param>
    /// <param name="peers">All nodes, as <c>n1=host:port,n2=host:port</c>.</param>
    /// <param name="httpPort">The port for the status, the health and the bank's own routes.</param>
    /// <param name="withParent">Whether to stop when standard input ends.</param>
    /// <returns>The exit code: 0 if the node was asked to stop, 1 if it couldn't start or stopped because of a failure.</returns>
    public static async Task<int> RunAsync(string name, string data, string peers, int httpPort, bool withParent)
    {
        try
        {
            WebApplication app = Build(name, data, peers, httpPort);
            if (withParent)
                ParentWatch.Begin(app.Lifetime.StopApplication);
            await app.RunAsync();
            return Environment.ExitCode;
        }
        catch (ConsensusException refusal)
        {
            await Console.Error.WriteLineAsync(refusal.Message);
            return 1;
        }
    }

    private static WebApplication Build(string name, string data, string peers, int httpPort)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
        builder.Services.ConfigureHttpJsonOptions(json => json.SerializerOptions.TypeInfoResolverChain.Insert(0, BankJson.Default));
        // A container image sets ASPNETCORE_HTTP_PORTS: one port for all nodes, on every interface.
        builder.Configuration.AddInMemoryCollection([new("http_ports", "")]);
        builder.Configuration["consensus:peers"] = peers;
        builder.Configuration["consensus:cluster_id"] = Environment.GetEnvironmentVariable("CONSENSUS_CLUSTER_ID") ?? "bank";
        builder.AddReplicatedState(consensus =>
        {
            consensus.NodeId = name;
            consensus.BindAddr = "127.0.0.1";
            consensus.HttpPort = httpPort;
            consensus.Storage.Path = data;
            // These values are so small that a node that was down for seconds needs a snapshot.
            consensus.Raft.SnapshotThreshold = 2_000;
            consensus.Raft.TrailingLogs = 500;
        }).AddStateMachine<Bank>();

        WebApplication app = builder.Build();
        app.UseReplicatedStateProblems();
        app.MapReplicatedState();
        app.MapReplicatedStateCalls(); // lets every caller execute every command, which is safe here: the nodes listen on loopback only
        app.MapGet(
            "/accounts", ValueTask<Account[]> (IBankClient bank, CancellationToken stop) => bank.AccountsAsync(cancellationToken: stop));
        // A caller that got no answer posts the transfer again. The key makes that the same command.
        app.MapPost("/transfer", async Task<IResult> (Transfer transfer, IBankClient bank, CancellationToken stop) =>
            transfer.Id == Guid.Empty
                ? Results.Text("A transfer needs an id.", statusCode: 400)
                : Results.Ok(await bank.WithIdempotencyKey($"transfer:{transfer.Id}").TransferAsync(transfer, stop)));
        return app;
    }
}
