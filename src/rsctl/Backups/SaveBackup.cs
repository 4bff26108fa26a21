using System.CommandLine;
using System.Text.Json.Nodes;
using ReplicatedState.Cli.Connection;
using ReplicatedState.Cli.Output;
using ReplicatedState.Runtime.Recovery;

namespace ReplicatedState.Cli.Backups;

/// <summary><c>rsctl backup create</c> and <c>rsctl snapshot save</c>: download all groups as one file, and check it.</summary>
internal static class SaveBackup
{
    private static readonly Argument<FileInfo> Target = new("file") { Description = "The backup. It replaces a file of that name." };

    private static readonly Argument<string> Place = new("path") { Description = "A folder; or a new file, if the name has an extension." };
    private static readonly Option<bool> AllowStale =
        new("--allow-stale") { Description = "Save what the node has applied, which needs no quorum and may lack recent writes." };

    public static Command OfSnapshots() =>
        new Command("save", "Saves new snapshots of all groups, with every write acknowledged before.") { Target, AllowStale }
            .Runs(call => SaveAsync(call, call.Get(Target).FullName, withLog: false));

    public static Command WithLog() =>
        new Command("create", "Saves a snapshot and the whole log, with every write acknowledged before.") { Place, AllowStale }
            .Runs(call => SaveAsync(call, Path.GetFullPath(call.Get(Place)), withLog: true));

    private static async Task<int> SaveAsync(Invocation call, string path, bool withLog)
    {
        bool isFolder = withLog
            && (Directory.Exists(path) || !(Path.Exists(path) || Path.HasExtension(path) || Path.GetFileName(path) == "-"));
        if (withLog && !isFolder && Path.Exists(path))
            throw new ToolException(ExitCode.Failed, $"{path} exists. Name a folder or a new file.");
        _ = call.Keys; // a mistake in them is named before the download
        using PendingFile file = isFolder ? new FolderBackupTarget(path).Begin($"new{BackupSummary.Extension}") : new PendingFile(path);
        JsonObject backup = await DownloadAsync(call, file.Stream, withLog);
        if (isFolder)
            path = Path.Combine(path, BackupSummary.Read(file.Stream, path, checksAll: false).FileName);
        file.Complete(isFolder ? path : null);
        backup["file"] = path;
        call.Printer.Print(backup, to =>
        {
            if (isFolder)
                to.WriteLine($"file      {path}");
            BackupReport.Write(backup, to);
        });
        return ExitCode.Done;
    }

    /// <summary>A backup changes nothing, so the next node is asked whatever went wrong with one.</summary>
    private static async Task<JsonObject> DownloadAsync(Invocation call, FileStream file, bool withLog)
    {
        string route = NodeClient.With(withLog ? "backup?log=true" : "backup", "allow_stale", call.Get(AllowStale));
        var nodes = new Queue<NodeView>(await Progress.WhileAsync("Asking the nodes", CandidatesAsync(call, prefersFollower: withLog)));
        while (true)
        {
            NodeView node = nodes.Dequeue();
            try
            {
                file.SetLength(0);
                using HttpResponseMessage response = await Progress.WhileAsync(
                    $"'{node.NodeId}' prepares the backup", node.Client.DownloadAsync(route, call.Cluster.SnapshotTimeout));
                await CopyAsync(call, node, response.Content, file);

                // The check can't be cancelled, and after Ctrl+C the process has only seconds to delete the file.
                JsonObject backup = await Task.Run(() => BackupReport.Describe(call, file, $"from '{node.NodeId}'"))
                    .WaitAsync(call.Cancellation);
                if (withLog && backup.Items("groups").Skip(1).Any(static group => group["last_index"] is null))
                    Printer.Tell($"'{node.NodeId}' runs an earlier release, so the backup has new snapshots and no log.");
                return backup;
            }
            catch (Exception failure) when (nodes.Count > 0 && failure
                is InvalidSnapshotException or StorageFailedException or ToolException { Code: not (ExitCode.Denied or ExitCode.Usage) })
            {
                Printer.Tell($"{failure.Message} Asking '{nodes.Peek().NodeId}' instead.");
            }
        }
    }

    /// <summary>
    /// The nodes of one cluster: those with a quorum, or else the best that answers. With --allow-stale, all,
    /// by how much they have applied.
    /// </summary>
    private static async Task<IEnumerable<NodeView>> CandidatesAsync(Invocation call, bool prefersFollower)
    {
        NodeView[] views = await call.Cluster.AskAllAsync(withMembers: prefersFollower);
        NodeView first = views.FirstOrDefault(static view => view.Status is not null) ?? NodeView.Best(views);
        NodeView[] formed = [.. views.Where(view => view.HasQuorum && call.Cluster.IsEndpoint(view)).DistinctBy(static view => view.Guid)];
        if (formed.Length > 1)
            throw new ToolException(
                ExitCode.Failed,
                $"The endpoints belong to different clusters: {string.Join(", ", formed.Select(static v => $"'{v.NodeId}' to {v.Guid}"))}. "
                + "Name only those of the one to save.");

        // Another cluster may answer at an advertised address, for example at this end of a tunnel.
        return views
            .Where(view => view.Status is not null && (call.Cluster.IsEndpoint(view) || first.HasMember(view)))
            .Where(view => (view.HasQuorum || call.Get(AllowStale)) && !view.IsSupersededAmong(views))
            .Where(view => formed.Length == 0 || view.Guid == formed[0].Guid)
            .OrderByDescending(static view => view.HasQuorum ? long.MaxValue : view.Groups.Sum(group => group.Number("last_applied")))
            .ThenBy(view => prefersFollower ? view.Groups.Skip(1).Count(group => group.Text("role") == "leader") : 0)
            .DistinctBy(static view => view.NodeId)
            .DefaultIfEmpty(NodeView.Best([.. views.Where(call.Cluster.IsEndpoint)]));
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
