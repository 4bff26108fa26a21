using System.Text.Json.Nodes;
using ReplicatedState.Cli.Connection;
using ReplicatedState.Cli.Output;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Cli.Snapshots;

/// <summary>Checks a backup, and describes it for the operator.</summary>
internal static class BackupReport
{
    public static FileStream Open(string path) => new FileInfo(path).Exists
        ? new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0)
        : throw new ToolException(ExitCode.Failed, $"There is no file {path}.");

    public static BackupFile Check(FileStream stream, string path)
    {
        using Progress progress = ProgressOf("Checking", stream, stream.Length);
        return BackupFile.Read(stream, path);
    }

    public static Progress ProgressOf(string work, FileStream stream, long? length) =>
        new(() => $"{work}: {Printer.Size(stream.Position)}{(length is { } all ? $" of {Printer.Size(all)}" : "")}");

    public static JsonObject ToJson(BackupFile backup, string path, long size) => new()
    {
        ["file"] = path,
        ["size"] = size,
        ["cluster_id"] = backup.Cluster.Label,
        ["cluster"] = backup.Cluster.ClusterId.ToString(),
        ["epoch"] = backup.Cluster.Epoch,
        ["node_id"] = backup.Header.Node,
        ["saved_at"] = TimeOf(backup.Header.SavedAtMs),
        ["groups"] = new JsonArray([.. backup.Groups.Select(ToJson)]),
    };

    public static JsonObject ToJson(StoredSnapshot snapshot) => new()
    {
        ["group"] = snapshot.Header.Group.Value,
        ["machine"] = snapshot.Header.MachineName,
        ["machine_version"] = snapshot.Header.MachineVersion,
        ["behavior_level"] = snapshot.Header.BehaviorLevel,
        ["index"] = snapshot.Header.Meta.Index,
        ["term"] = snapshot.Header.Meta.Term,
        ["log_time"] = TimeOf(snapshot.Header.Meta.LogTimeMs),
        ["size"] = snapshot.SizeBytes,
        ["checksum"] = Convert.ToHexStringLower(snapshot.Sha256.AsSpan()),
    };

    public static void Write(JsonObject backup, TextWriter to)
    {
        to.WriteLine($"intact    {backup["size"]} bytes");
        to.WriteLine(Printer.Plain($"cluster   '{backup["cluster_id"]}' ({backup["cluster"]}), epoch {backup["epoch"]}"));
        to.WriteLine(Printer.Plain($"saved     {backup["saved_at"]} from '{backup["node_id"]}'"));
        to.WriteLine();
        var table = new Table("GROUP", "MACHINE", "VERSION", "LEVEL", "INDEX", "TERM", "SIZE");
        string[] columns = ["name", "machine", "machine_version", "behavior_level", "index", "term", "size"];
        foreach (JsonNode group in backup.Items("groups"))
            table.Add([.. columns.Select(column => group[column])]);
        table.Write(to);
    }

    private static JsonObject ToJson(SavedGroup group)
    {
        JsonObject json = ToJson(group.Snapshot);
        json.Insert(0, "name", group.Name);
        return json;
    }

    private static string TimeOf(long unixMs) => $"{DateTimeOffset.FromUnixTimeMilliseconds(unixMs):s}Z";
}
