using System.CommandLine;
using System.Text.Json.Nodes;

namespace ReplicatedState.Cli.Cluster;

/// <summary><c>rsctl leader</c>: moves leadership.</summary>
internal static class LeaderCommand
{
    public static Command Create()
    {
        var name = new Argument<string>("node") { Description = "The node_id of the next leader." };
        return new Command("leader", "Moves leadership.")
        {
            new Command("transfer", "Makes a voter the leader.") { name, EachGroup.Option }
                .Runs(call => MoveAsync(call, "leader/transfer", new JsonObject { ["target_node_id"] = call.Get(name) })),
            new Command("stepdown", "Makes the leader transfer leadership to the closest voter.") { EachGroup.Option }
                .Runs(static call => MoveAsync(call, "leader/stepdown", body: null)),
        };
    }

    private static async Task<int> MoveAsync(Invocation call, string route, JsonObject? body) =>
        await new EachGroup("Transferring the leadership", route, "leader_id", "term")
            .RunAsync(call, await call.Cluster.ChooseAsync(), call.Cluster.Timeout, body);
}
