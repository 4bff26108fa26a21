using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using ReplicatedState.AspNetCore.Tests.Observability;
using ReplicatedState.Consensus;
using ReplicatedState.Integration;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Tests.Service;

/// <summary>An application sets callbacks on the node that the host uses too.</summary>
public sealed class NodeCallbackTests
{
    [Fact]
    public async Task A_callback_that_throws_is_called_and_logged_and_the_node_goes_on()
    {
        var roles = new ConcurrentQueue<RaftRole>();
        await using var node = new ObservedNode("n1");
        node.AddServices = services => services.AddSingleton<IHostedService>(provider =>
        {
            provider.GetRequiredService<ReplicatedNode>().OnLeadershipChanged = group =>
            {
                roles.Enqueue(group.Role);
                throw new InvalidOperationException("The callback is wrong.");
            };
            return new Idle();
        });
        await node.StartAsync();

        await node.Stock.PutAsync(1);
        await node.StopAsync();

        Assert.Contains(RaftRole.Leader, roles);
        Assert.Contains(node.Log.Messages, static line => line.Contains("A callback of the application threw"));
    }

    [Fact]
    public async Task A_callback_that_is_set_later_does_not_end_the_watches_of_leadership()
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync(static node => node.Keys["election.enabled"] = "true");
        IConsensusService consensus = trio.Nodes[0].Consensus;
        using var patience = new CancellationTokenSource(Eventually.Patience);
        await using IAsyncEnumerator<LeadershipInfo> leadership = consensus.WatchLeadershipAsync(patience.Token).GetAsyncEnumerator();
        Assert.True(await leadership.MoveNextAsync());
        trio.Nodes[0].Get<ReplicatedNode>().OnLeadershipChanged = static _ => { };

        LeadershipInfo moved = await consensus.TransferLeadershipAsync(leadership.Current.LeaderId == "n2" ? "n3" : "n2");

        while (leadership.Current.Term < moved.Term)
            Assert.True(await leadership.MoveNextAsync());
    }

    private sealed class Idle : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }
}
