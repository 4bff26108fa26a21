using System.Net.Sockets;

namespace ReplicatedState.Integration.Nodes.Placement;

public sealed class ForwardedPageTests
{
    private const int Items = 200;

    [Fact]
    public async Task A_paged_result_outlasts_a_broken_connection_between_the_follower_and_the_leader()
    {
        await using var trio = new ProxiedTrio();
        await trio.StartAsync((_, consensus) =>
        {
            consensus.AdvertiseClient = trio.Balancer.Address;
            consensus.Advanced.EnableReadIndex = false; // only the leader answers queries
        });
        int leader = await trio.LeaderAsync();
        TcpProxy link = trio.PeerLinks[leader];
        trio.Balancer.Targets = [trio.BindPorts[(leader + 1) % 3]];
        IVisitsClient visits = trio.Connect(trio.Balancer, static options =>
            (options.MaxMessageSize, options.AttemptTimeout) = (4096, Eventually.Patience));
        await using IAsyncEnumerator<string> lines = visits.LinesAsync(Items).GetAsyncEnumerator();
        Assert.True(await lines.MoveNextAsync());

        link.DropsReplies = true;
        Task<int> rest = CountAsync(lines);
        await Task.Delay(300); // for the request of a page to arrive
        TcpClient[] broken = link.Connections;
        link.DropsReplies = false;
        Array.ForEach(broken, static connection => connection.Dispose());

        Assert.Equal(Items - 1, await rest);
    }

    private static async Task<int> CountAsync(IAsyncEnumerator<string> lines)
    {
        int count = 0;
        while (await lines.MoveNextAsync())
            count++;
        return count;
    }
}
