using System.CommandLine;
using ReplicatedState.Cli.Backups;
using ReplicatedState.Cli.Cluster;
using ReplicatedState.Cli.Connection;

namespace ReplicatedState.Cli.Snapshots;

/// <summary><c>rsctl snapshot</c>: snapshots on a node, and backups of the cluster.</summary>
internal static class SnapshotCommand
{
    private static readonly Option<string> Node = new("--node") { Description = "The member. Default: the first endpoint with a quorum." };

    public static Command Create() => new("snapshot", "Takes snapshots; saves, checks and restores backups.")
    {
        new Command("take", "Makes a node write snapshots into its data directory.") { Node, EachGroup.Option }.Runs(TakeAsync),
        SaveBackup.OfSnapshots(),
        InspectSnapshot.CreateVerify(),
        InspectSnapshot.Create(),
        RestoreBackup.Create(),
    };

    private static async Task<int> TakeAsync(Invocation call)
    {
        NodeView node = await (call.Get(Node) is { } name ? call.Cluster.FindAsync(name) : call.Cluster.ChooseAsync());
        return await new EachGroup("Writing a snapshot", "snapshot", "node_id", "index", "term", "size")
            .RunAsync(call, node, call.Cluster.SnapshotTimeout);
    }
}
