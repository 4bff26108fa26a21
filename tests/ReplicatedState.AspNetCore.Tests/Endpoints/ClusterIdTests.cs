using ReplicatedState.AspNetCore.InProcess;
using ReplicatedState.AspNetCore.Tests.Observability;
using ReplicatedState.Client;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

public sealed class ClusterIdTests
{
    [Fact]
    public async Task A_node_names_its_cluster_to_clients_and_its_own_client_expects_it()
    {
        await using var node = new ObservedNode("n1") { Keys = { ["cluster_id"] = "staging" } };
        await node.StartAsync();
        await node.ReadyAsync();
        await using var own = new ReplicatedStateClient(new() { Endpoints = { node.PeerAddress }, ClusterId = "staging" });
        await using var other =
            new ReplicatedStateClient(new() { Endpoints = { node.PeerAddress }, ClusterId = "prod", Resilience = { MaxRetries = 0 } });

        await Assert.ThrowsAsync<ClusterUnreachableException>(async () => await new StockClient(other.Machine()).PutAsync(1));

        Assert.Equal(0, await new StockClient(own.Machine()).LastAsync());
        Assert.Equal("staging", node.Get<InProcessClient>().Options.ClusterId);
    }
}
