using System.Net.Sockets;
using ReplicatedState.AspNetCore;

namespace ReplicatedState.Integration.Nodes.Placement;

public sealed class ForwardedPageTests
{
    private const int Items = 200;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_paged_result_outlasts_a_broken_connection_between_the_follower_and_the_leader(bool isRedialRefused)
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
        int[] targets = link.Targets;
        link.Targets = isRedialRefused ? [Ports.Take()] : targets;
        Array.ForEach(broken, static connection => connection.Dispose());
        await Task.Delay(500); // for the request to be repeated
        link.Targets = targets;

        Assert.Equal(Items - 1, await rest);
    }

    [Fact]
    public async Task A_paged_result_outlasts_a_move_of_its_client_to_another_node_behind_the_balancer()
    {
        await using var trio = new ProxiedTrio();
        await trio.StartAsync((_, consensus) => consensus.AdvertiseClient = trio.Balancer.Address);
        int leader = await trio.LeaderAsync();
        int follower = (leader + 1) % 3;
        trio.Balancer.Targets = [trio.BindPorts[follower]];
        IVisitsClient visits = trio.Connect(trio.Balancer, static options => options.MaxMessageSize = 4096);
        await using IAsyncEnumerator<string> lines = visits.LinesAsync(Items).GetAsyncEnumerator();
        Assert.True(await lines.MoveNextAsync());

        TcpClient[] first = trio.Balancer.Connections;
        trio.Balancer.Targets = [trio.BindPorts[leader]];
        trio.PeerLinks[follower].Dispose();
        await Eventually.HoldsAsync(
            "a follower without a leader",
            () => Task.FromResult(string.IsNullOrEmpty(trio.Service<IConsensusService>(follower).Leader)),
            () => "");
        await visits.AddAsync();

        Assert.Equal(Items - 1, await CountAsync(lines));
        await Eventually.HoldsAsync(
            "the end of the first connection", () => Task.FromResult(!first.Any(static connection => connection.Connected)), () => "");
    }

    private static async Task<int> CountAsync(IAsyncEnumerator<string> lines)
    {
        int count = 0;
        while (await lines.MoveNextAsync())
            count++;
        return count;
    }
}
