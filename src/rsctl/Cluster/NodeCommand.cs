using System.CommandLine;
using System.Text.Json.Nodes;
using ReplicatedState.Cli.Connection;
using ReplicatedState.Cli.Output;

namespace ReplicatedState.Cli.Cluster;

/// <summary><c>rsctl node</c>: takes a node out of service, and back.</summary>
internal static class NodeCommand
{
    public static Command Create() => new("node", "Takes a node out of service, and back.")
    {
        Create("drain", "Makes a node give up leadership, and not ready. It still votes and stores.", "is drained, and leads no group"),
        Create("undrain", "Ends a drain, as a restart does too.", "isn't drained any more"),
    };

    private static Command Create(string verb, string description, string result)
    {
        var name = new Argument<string>("node") { Description = "Its node_id." };
        return new Command(verb, description) { name }.Runs(async call =>
        {
            NodeView node = await call.Cluster.FindAsync(call.Get(name));
            JsonObject answer = await Progress.WhileAsync(
                $"Waiting for '{node.NodeId}'", node.Client.ChangeAsync(NodeClient.RouteOf(node.NodeId, $"/{verb}"), call.Cluster.Timeout));
            call.Printer.Print(answer, $"'{node.NodeId}' {result}.");
            return ExitCode.Done;
        });
    }
}
