using System.Net.Http.Json;
using System.Text.Json.Nodes;
using ReplicatedState.AspNetCore;

namespace ReplicatedState.Integration.Nodes.Placement;

public sealed class PlacementTests
{
    [Fact]
    public async Task The_best_zone_with_a_healthy_voter_leads_and_labels_follow_the_configuration()
    {
        string[] zones = ["far", "west", "east"];
        await using var trio = new ProxiedTrio();
        await trio.StartAsync((node, consensus) =>
        {
            consensus.Labels["ZONE"] = zones[node];
            consensus.Election.PreferredZones.Add("east");
            consensus.Election.PreferredZones.Add("west");
            (consensus.Election.PriorityElection, consensus.Election.Priority) = (true, 10 - node);
        });
        await trio.LeaderAsync(expected: 2);
        await ShowsZonesAsync();

        await trio.LoseAsync(2);
        await trio.LeaderAsync(expected: 1);
        Assert.Equal(1, await trio.Service<IVisitsClient>(0).AddAsync());
        Assert.Matches("n2 .* zone=east", await RsctlAsync(trio, "member", "list").SucceedsAsync());

        zones[2] = "East";
        await trio.StartAsync(2);
        await trio.LeaderAsync(expected: 2);
        Assert.Equal(2, await trio.Service<IVisitsClient>(2).AddAsync());
        await ShowsZonesAsync();

        Task ShowsZonesAsync() => Eventually.HoldsAsync(
            "the zones in the status",
            () => Task.FromResult(zones.SequenceEqual(
                trio.Service<IConsensusService>(0).GetClusterInfo().Nodes.Select(static node => node.Metadata.GetValueOrDefault("zone")))),
            () => "");
    }

    [Fact]
    public async Task HTTP_and_rsctl_reach_the_leader_through_one_address_before_and_after_a_failover()
    {
        await using var trio = new ProxiedTrio();
        await trio.StartAsync((_, consensus) => consensus.AdvertiseClient = trio.Balancer.Address);
        trio.Balancer.Dispose(); // the nodes themselves must not need it
        using var http = new HttpClient { DefaultRequestHeaders = { ConnectionClose = true } };
        for (int count = 1; count <= 6; count++)
        {
            int leader = await trio.LeaderAsync();
            if (count == 4)
                await trio.LoseAsync(leader);
            using HttpResponseMessage answer =
                await http.PostAsJsonAsync($"http://{trio.HttpBalancer.Address}/consensus/apply", new { type = "Add" });
            Assert.Equal(count, (int?)JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["result"]);
        }

        JsonNode? members = (await RsctlAsync(trio, "member", "list", "-o", "json").JsonAsync())["nodes"];
        Assert.Equal([trio.Balancer.Address], members.Each("client_address").Distinct());
        string follower = $"{members!.AsArray().First(static node => $"{node!["role"]} {node["status"]}" == "follower active")!["id"]}";
        await RsctlAsync(trio, "leader", "transfer", follower, "--group", "visits").SucceedsAsync();
        await trio.LeaderAsync(expected: follower[1] - '0');
    }

    [Fact]
    public async Task A_follower_forwards_to_a_leader_that_advertises_no_address_for_clients()
    {
        await using var trio = new ProxiedTrio();
        await trio.StartAsync((node, consensus) =>
            (consensus.Election.Enabled, consensus.AdvertiseClient) = node == 2 ? (false, trio.Mappings[2].Address) : (true, ""));
        await trio.LeaderAsync();
        Assert.Equal(1, await trio.Connect(trio.Mappings[2]).AddAsync());
        Assert.Equal([trio.Mappings[2].Address], trio.Learned);
    }

    private static Task<Rsctl.Result> RsctlAsync(ProxiedTrio trio, params string[] arguments) =>
        Rsctl.RunWithAsync([("RSCTL_ENDPOINT", $"http://{trio.HttpBalancer.Address}")], arguments);
}
