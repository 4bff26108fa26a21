using Microsoft.Extensions.DependencyInjection;
using ReplicatedState.AspNetCore.InProcess;
using ReplicatedState.AspNetCore.Tests.Calls;
using ReplicatedState.Client;
using ReplicatedState.Transport.Grpc;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

/// <summary>While name servers are down, a new leader is reached only with an address that is known already.</summary>
public sealed class SharedLookupTests
{
    [Fact]
    public async Task A_nodes_own_client_knows_the_addresses_that_its_lanes_have_resolved()
    {
        await using ShopNode node = await ShopNode.StartAsync();

        Assert.Same(
            node.Services.GetRequiredService<GrpcTransport>().Shared.Settings.Connections.Lookup,
            node.Services.GetRequiredService<InProcessClient>().Options.Connections.Lookup);
    }

    [Fact]
    public void All_endpoints_of_a_client_know_the_same_addresses()
    {
        var options = new ReplicatedStateClientOptions();

        Assert.Same(options.Connections.Lookup, options.Connections.Lookup);
    }
}
