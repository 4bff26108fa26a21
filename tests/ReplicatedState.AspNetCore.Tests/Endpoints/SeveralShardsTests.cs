using Microsoft.Extensions.DependencyInjection;
using ReplicatedState.AspNetCore.Tests.Security;
using ReplicatedState.Client;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

/// <summary>Nodes with enough processors for a shard for each machine, on real threads.</summary>
public sealed class SeveralShardsTests
{
    private const int OnShardWanted = 200;

    [Theory]
    [InlineData("grpc")]
    [InlineData("tcp")]
    public async Task The_thread_that_reads_a_peers_frames_for_all_shards_runs_no_query(string transport)
    {
        using var patience = new CancellationTokenSource(Integration.Eventually.Patience);

        // On a busy computer, one pause within a query can keep a machine off its shard for minutes. New nodes start afresh.
        for (int onShard = 0; onShard < OnShardWanted;)
            onShard += await CountQueriesOnShardAsync(transport, patience.Token);
    }

    private static async Task<int> CountQueriesOnShardAsync(string transport, CancellationToken patience)
    {
        var second = new SiteSettings(
            static services => services.AddSingleton(new MachineRegistration("threads", StateMachineDefinition.Of<Threads>())),
            static _ => { });
        await using SecureCluster cluster = await SecureCluster.StartAsync(
            2, static (_, consensus) => consensus.Processors = 4, formsCluster: false, second, transport);
        await using var client = new ReplicatedStateClient(new() { Endpoints = { cluster.PeerAddress(0), cluster.PeerAddress(1) } });
        var threads = new ThreadsClient(client.Machine("threads"));
        int onShard = 0;
        for (int asked = 0; asked < 10 * OnShardWanted && onShard < OnShardWanted; asked++)
        {
            string name = await threads.NameAsync(cancellationToken: patience);
            Assert.Matches("^(shard|apply)", name);
            onShard += name.StartsWith("shard", StringComparison.Ordinal) ? 1 : 0;
        }

        return onShard;
    }
}
