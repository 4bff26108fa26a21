using System.CommandLine;
using System.Text.Json.Nodes;
using ReplicatedState.Cli.Connection;
using ReplicatedState.Cli.Output;

namespace ReplicatedState.Cli.Snapshots;

/// <summary><c>rsctl snapshot save</c>: downloads the snapshots of all groups as one file, and checks it.</summary>
internal static class SaveBackup
{
    private static readonly Argument<FileInfo> Target = new("file") { Description = "The backup. It replaces a file of that name." };

    private static readonly Option<bool> AllowStale =
        new("--allow-stale") { Description = "Save what the node has applied, which needs no quorum and may lack recent writes." };

    public static Command Create() =>
        new Command("save", "Saves a backup of all groups, with every write acknowledged before.") { Target, AllowStale }.Runs(SaveAsync);

    private static async Task<int> SaveAsync(Invocation call)
    {
        string path = call.Get(Target).FullName;
        using var file = new PendingFile(path);
        NodeView node = await call.Cluster.ChooseAsync();
        using HttpResponseMessage response = await Progress.WhileAsync(
            $"'{node.NodeId}' writes its snapshots",
            node.Client.DownloadAsync(NodeClient.With("backup", "allow_stale", call.Get(AllowStale)), call.Cluster.SnapshotTimeout));
        await CopyAsync(call, node, response.Content, file.Stream);
        JsonObject backup = BackupReport.ToJson(BackupReport.Check(file.Stream, $"from '{node.NodeId}'"), path, file.Stream.Length);
        file.Complete();
        call.Printer.Print(backup, to => BackupReport.Write(backup, to));
        return ExitCode.Done;
    }

    /// <summary>The timeout limits silence here, because the whole takes as long as the state is large.</summary>
    private static async Task CopyAsync(Invocation call, NodeView node, HttpContent content, FileStream file)
    {
        using Progress progress = BackupReport.ProgressOf("Downloading", file, content.Headers.ContentLength);
        using Stream source = await content.ReadAsStreamAsync(call.Cancellation);
        byte[] buffer = new byte[256 * 1024];
        while (await ReadAsync() is var read and > 0)
            await file.WriteAsync(buffer.AsMemory(0, read), call.Cancellation);

        async Task<int> ReadAsync()
        {
            using var silence = CancellationTokenSource.CreateLinkedTokenSource(call.Cancellation);
            silence.CancelAfter(call.Cluster.Timeout);
            try
            {
                return await source.ReadAsync(buffer, silence.Token);
            }
            catch (Exception error) when (error is IOException or OperationCanceledException)
            {
                throw new ToolException(
                    ExitCode.Unavailable, $"{node.Client.Name} stopped sending after {Printer.Size(file.Position)}. Nothing was saved.");
            }
        }
    }
}
