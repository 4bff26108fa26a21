using System.CommandLine;
using System.Text.Json.Nodes;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Cli.Snapshots;

/// <summary><c>rsctl snapshot restore</c>: makes the first node of a new cluster from a backup.</summary>
internal static class RestoreBackup
{
    private static readonly Argument<FileInfo> Source = new("file") { Description = "A backup." };
    private static readonly Option<DirectoryInfo> Data = new("--data") { Description = "An empty data directory.", Required = true };
    private static readonly Option<string> Node = new("--node") { Description = "The node_id. Default: that of the node that was saved." };
    private static readonly Option<string> Store = LogStores.CreateOption();

    public static Command Create() =>
        new Command("restore", "Makes a data directory the only member of a new cluster, from a backup.") { Source, Data, Node, Store }
            .Runs(Restore);

    private static int Restore(Invocation call)
    {
        (string path, string data) = (call.Get(Source).FullName, Path.TrimEndingDirectorySeparator(call.Get(Data)!.FullName));
        using FileStream stream = BackupReport.Open(path);
        BackupFile backup = BackupReport.Check(stream, path);
        var restore = new BackupRestore(LocalDisk.ForThisSystem(), new SystemEntropy(), empty => LogStores.Open(empty, call.Get(Store)!));
        NodeIdentity node;
        using (BackupReport.ProgressOf("Restoring", stream, stream.Length))
            node = restore.Run(backup, data, call.Get(Node) ?? backup.Header.Node);
        call.Printer.Print(
            new JsonObject { ["node_id"] = node.Name, ["cluster"] = node.ClusterGuid, ["epoch"] = node.Epoch, ["data"] = data },
            to =>
            {
                to.WriteLine($"'{node.Name}' is the only member of the new cluster {node.ClusterGuid}.");
                to.WriteLine("Start it; then start the other nodes with empty data directories, and add them with 'rsctl member add'.");
            });
        return ExitCode.Done;
    }
}
