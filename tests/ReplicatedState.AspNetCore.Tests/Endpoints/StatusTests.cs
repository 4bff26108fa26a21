using System.Text.Json;
using ReplicatedState.AspNetCore.Tests.Calls;
using ReplicatedState.Integration;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

public sealed class StatusTests
{
    [Fact]
    public async Task The_status_lists_two_instances_of_one_machine_and_their_disk_usage()
    {
        await using ShopNode node = await ShopNode.StartAsync(
            static builder => builder.AddStateMachine<Counter>("north").AddStateMachine<Counter>("south"), static _ => { });
        JsonElement status = default;
        await Eventually.HoldsAsync(
            "both instances to have caught up",
            async () =>
            {
                status = await StatusAsync(node);
                return status.GetProperty("groups").EnumerateArray().Count(static group => group.GetProperty("caught_up").GetBoolean())
                    == 3;
            },
            () => status.ToString());

        Assert.Equal(
            ["system", "north", "south"],
            status.GetProperty("groups").EnumerateArray().Select(static group => group.GetProperty("name").GetString()));
        Assert.Equal(
            1, status.GetProperty("cluster").GetProperty("nodes")[0].GetProperty("machine_versions").GetProperty("counter").GetInt32());
        Assert.Equal("voter", status.GetProperty("cluster").GetProperty("nodes")[0].GetProperty("standing").GetString());
        JsonElement stats = status.GetProperty("stats");
        Assert.True(stats.GetProperty("log_bytes").GetInt64() > 0);
        Assert.Equal(0UL, stats.GetProperty("lag").GetUInt64());
        Assert.Matches(@"^\d+\.\d+\.\d+", stats.GetProperty("version").GetString());
        Assert.Equal(JsonValueKind.Null, stats.GetProperty("wait_reason").ValueKind);
    }

    private static async Task<JsonElement> StatusAsync(ShopNode node)
    {
        using HttpResponseMessage answer = await node.GetAsync("/consensus/status");
        answer.EnsureSuccessStatusCode();
        using var document = JsonDocument.Parse(await answer.Content.ReadAsStringAsync());
        return document.RootElement.Clone();
    }
}
