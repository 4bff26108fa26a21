using System.CommandLine;
using ReplicatedState.Cli.Cluster;
using ReplicatedState.Cli.Connection;
using ReplicatedState.Cli.Output;

namespace ReplicatedState.Cli.Diagnosis;

/// <summary><c>rsctl check state</c>: compares the whole states of all replicas.</summary>
internal static class CheckState
{
    public static Command Create() =>
        new Command("state", "Compares the states of all replicas at one entry. Each machine pauses for that.") { EachGroup.Option }
            .Runs(CompareAsync);

    private static async Task<int> CompareAsync(Invocation call)
    {
        NodeView node = await call.Cluster.ChooseAsync();
        foreach (string away in node.Members.Where(static m => m.Text("status") != "active").Select(static m => m.Text("id")))
            Printer.Tell($"The comparison waits for '{away}', which '{node.NodeId}' doesn't reach.");
        return await new EachGroup("Comparing the states", "compare", "index", "message").RunAsync(call, node, call.Cluster.Timeout);
    }
}
