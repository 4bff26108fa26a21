namespace ReplicatedState.Integration.Nodes.Placement;

public sealed class SmallMessageTests
{
    private const int Items = 900;

    [Theory]
    [InlineData("grpc", 4 << 20, 1024)]
    [InlineData("tcp", 4 << 20, 200_000)]
    [InlineData("tcp", 64 << 10, 4 << 20)]
    public async Task Pages_of_results_and_events_fit_the_smaller_limit_of_node_and_client(string transport, int ofNode, int ofClient)
    {
        await using var trio = new ProxiedTrio();
        await trio.StartAsync((node, consensus) =>
        {
            (consensus.Transport.Type, consensus.Transport.MaxMessageSize) = (transport, ofNode);
            consensus.AdvertiseClient = trio.Mappings[node].Address;
        });
        IVisitsClient visits = trio.Connect(trio.Mappings[await trio.LeaderAsync()], options => options.MaxMessageSize = ofClient);
        using var patience = new CancellationTokenSource(Eventually.Patience);
        await visits.NoteAsync(Items);

        Assert.Equal(
            Enumerable.Range(0, Items),
            await visits.WatchVisitNoteAsync(EventPosition.First, patience.Token)
                .Take(Items).Select(static note => note.Value.Number).ToListAsync());
        Assert.Equal(Items, await visits.LinesAsync(Items).CountAsync());
    }

    [Fact]
    public async Task A_result_with_an_item_that_is_too_large_for_the_client_is_refused_and_not_kept()
    {
        await using var trio = new ProxiedTrio();
        await trio.StartAsync((node, consensus) => consensus.AdvertiseClient = trio.Mappings[node].Address);
        int leader = await trio.LeaderAsync();
        IVisitsClient visits = trio.Connect(trio.Mappings[leader], static options => options.MaxMessageSize = 1024);

        await Assert.ThrowsAsync<ResultTooLargeException>(async () => await visits.WideLinesAsync().CountAsync());

        Assert.Equal(0, trio.Service<Runtime.Node.ReplicatedNode>(leader).Status.OpenResults);
    }

    [Fact]
    public async Task Pages_that_a_follower_forwards_fit_the_limit_of_the_client()
    {
        await using var trio = new ProxiedTrio();
        await trio.StartAsync((_, consensus) =>
        {
            consensus.AdvertiseClient = trio.Balancer.Address;
            consensus.Advanced.EnableReadIndex = false; // only the leader answers queries
        });
        trio.Balancer.Targets = [trio.BindPorts[(await trio.LeaderAsync() + 1) % 3]];
        IVisitsClient visits = trio.Connect(trio.Balancer, static options => options.MaxMessageSize = 1024);

        Assert.Equal(Items, await visits.LinesAsync(Items).CountAsync());
    }
}
