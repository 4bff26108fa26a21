using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using ReplicatedState.Cli.Output;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Cli.Backups;

/// <summary><c>rsctl backup restore</c>: makes the first node of a new cluster from a backup.</summary>
internal static class RestoreBackup
{
    private static readonly Option<DirectoryInfo> Data = new("--data") { Description = "An empty data directory.", Required = true };
    private static readonly Option<string> Node = new("--node") { Description = "The node_id. Default: that of the node that was saved." };
    private static readonly Option<string> Store = LogStores.CreateOption();
    private static readonly Option<ulong?> ToIndex = NumberOption.Create("--to-index", 1UL, "The last entry to keep. Default: all.");
    private static readonly Option<string> Group = new("--group", "-g") { Description = "The machine of --to-index, among several." };
    private static readonly Option<uint?> Epoch =
        NumberOption.Create("--epoch", 1U, "The new epoch, above all that the cluster has had. Default: the backup's plus one.");

    private static readonly Option<string> ToTime = new("--to-time")
    { Description = "The last moment to keep, with its time zone: 2026-03-01T14:30:00Z.", HelpName = "time" };

    public static Command Create() =>
        new Command("restore", "Makes a data directory the only member of a new cluster, from a backup.")
        { OpenedBackup.Argument, Data, Node, ToTime, ToIndex, Group, Epoch, Store }.Runs(Restore);

    private static int Restore(Invocation call)
    {
        string data = Path.TrimEndingDirectorySeparator(call.Get(Data)!.FullName);
        RestorePoint point = PointOf(call);
        using OpenedBackup opened = OpenedBackup.Choose(call, call.Get(OpenedBackup.Argument), point);
        (FileStream stream, BackupFile backup) = opened;
        var restore = new BackupRestore(LocalDisk.ForThisSystem(), new SystemEntropy(), empty => LogStores.Open(empty, call.Get(Store)!));
        NodeIdentity node;
        IReadOnlyList<SavedRange> kept;
        using (BackupReport.ProgressOf("Restoring", stream, stream.Length))
            node = restore.Run(backup, data, call.Get(Node) ?? backup.Header.Node, kept = point.Cut(backup), call.Get(Epoch));
        var json = new JsonObject { ["node_id"] = node.Name, ["cluster"] = node.ClusterGuid, ["epoch"] = node.Epoch, ["data"] = data };
        json["groups"] = new JsonArray([.. kept.Select(static group =>
            new JsonObject { ["name"] = group.Name, ["index"] = group.LastIndex, ["log_time"] = BackupSummary.TimeOf(group.LastMs) })]);
        call.Printer.Print(
            json,
            to =>
            {
                foreach (SavedRange group in kept)
                    to.WriteLine(Printer.Plain($"'{group.Name}' ends at entry {group.LastIndex} of {BackupSummary.TimeOf(group.LastMs)}."));
                if (backup.Key is { } key)
                    to.WriteLine($"The directory is encrypted with the key {key}.");
                to.WriteLine($"'{node.Name}' is the only member of the new cluster {node.ClusterGuid}.");
                to.WriteLine($"Its epoch is {node.Epoch}.");
                to.WriteLine("Start it; then start the other nodes with empty data directories, and add them with 'rsctl member add'.");
            });
        return ExitCode.Done;
    }

    private static RestorePoint PointOf(Invocation call) => (call.Get(ToTime), call.Get(ToIndex), call.Get(Group)) switch
    {
        (not null, not null, _) => throw new ToolException(ExitCode.Usage, "Use --to-time or --to-index, not both."),
        (_, null, not null) => throw new ToolException(ExitCode.Usage, "--group belongs to --to-index: all machines are always restored."),
        var (time, index, group) => new RestorePoint(time is null ? null : MomentOf(time), index, group),
    };

    /// <summary>Neither a time zone nor the order of day and month is guessed: a wrong guess would restore another moment.</summary>
    private static long MomentOf(string text)
    {
        string iso = text.Trim().ToUpperInvariant().Replace("UTC", "Z", StringComparison.Ordinal);
        if (iso is [_, _, _, _, _, _, _, _, 'T', _, _, _, _, _, _, ..] && !iso[..8].Contains('-')) // as in the names of backups
            iso = $"{iso[..4]}-{iso[4..6]}-{iso[6..11]}:{iso[11..13]}:{iso[13..]}";
        if (iso is not [_, _, _, _, '-', ..]
            || !DateTime.TryParse(iso, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out DateTime time))
            throw new ToolException(ExitCode.Usage, $"--to-time: '{text}' is no time: write 2026-03-01T14:30:00Z.");
        return time.Kind == DateTimeKind.Utc
            ? new DateTimeOffset(time).ToUnixTimeMilliseconds()
            : throw new ToolException(ExitCode.Usage, $"--to-time: '{text}' has no time zone: add Z for UTC, or an offset such as +01:00.");
    }
}
