using System.Text.Json.Nodes;
using ReplicatedState.Cli.Connection;
using ReplicatedState.Cli.Output;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Cli.Backups;

/// <summary>Checks a backup, and describes it for the operator.</summary>
internal static class BackupReport
{
    public static FileStream Open(string path) => new FileInfo(path).Exists
        ? new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0)
        : throw new ToolException(ExitCode.Failed, $"There is no file {path}.");

    public static BackupFile Check(Invocation call, FileStream stream, string path)
    {
        using Progress progress = ProgressOf("Checking", stream, stream.Length);
        BackupFile backup = BackupFile.Read(stream, path, call.Keys);
        if (backup.Key is null && call.Keys.Length > 0)
            Printer.Tell($"The backup {path} isn't encrypted: anyone can read it, and the key doesn't prove who wrote it.");
        return backup;
    }

    /// <summary>Checks every byte. Without any key, an encrypted backup is checked for damage only, and described by its summary.</summary>
    public static JsonObject Describe(Invocation call, FileStream stream, string path)
    {
        if (call.Keys.Length > 0
            || BackupFormat.ReadHead(new StreamFile(stream, path)) is not (BackupFormat.WithSummary, var head)
            || BackupSummary.Decode(head, path).KeyId is null)
            return ToJson(Check(call, stream, path), path, stream.Length);
        Printer.Tell("The backup is encrypted. Without --encryption-key it is checked for damage, but not for tampering.");
        using Progress progress = ProgressOf("Checking", stream, stream.Length);
        return ToJson(BackupSummary.Read(stream, path, checksAll: true), path, stream.Length);
    }

    public static Progress ProgressOf(string work, FileStream stream, long? length) =>
        new(() => $"{work}: {Printer.Size(stream.Position)}{(length is { } all ? $" of {Printer.Size(all)}" : "")}");

    public static JsonObject ToJson(BackupSummary backup, string path, long size) => new()
    {
        ["file"] = path,
        ["size"] = size,
        ["cluster_id"] = backup.Label,
        ["cluster"] = backup.Cluster.ToString(),
        ["epoch"] = backup.Epoch,
        ["node_id"] = backup.Node,
        ["saved_at"] = TimeOf(backup.SavedAtMs),
        ["key_id"] = backup.KeyId,
        ["restores_from"] = backup.FromMs == 0 || !backup.HasMoments ? null : BackupSummary.TimeOf(backup.FromMs),
        ["restores_until"] = backup.HasMoments ? BackupSummary.TimeOf(backup.UntilMs) : null,
        ["groups"] = new JsonArray([.. backup.Groups.Select(static group =>
            new JsonObject { ["name"] = group.Name, ["index"] = group.FirstIndex, ["last_index"] = group.LastIndex })]),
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
        string epoch = backup["epoch"] is { } known ? $", epoch {known}" : "";
        to.WriteLine($"intact    {backup["size"]} bytes");
        to.WriteLine(Printer.Plain($"cluster   '{backup["cluster_id"]}' ({backup["cluster"]}){epoch}"));
        to.WriteLine(Printer.Plain($"saved     {backup["saved_at"]} from '{backup["node_id"]}'"));
        if (backup["key_id"] is { } key)
            to.WriteLine(Printer.Plain($"encrypted with the key {key}"));
        to.WriteLine();
        var table = new Table("GROUP", "MACHINE", "VERSION", "LEVEL", "INDEX", "TERM", "SIZE", "LOG TO");
        string[] columns = ["last_behavior_level", "index", "term", "size", "last_index"];
        foreach (JsonNode group in backup.Items("groups"))
            table.Add([group["name"], group["machine"], VersionsOf(group), .. columns.Select(column => group[column])]);
        table.Write(to);
    }

    /// <summary>A binary that restores the backup needs all versions from the snapshot's to the log's last.</summary>
    private static string VersionsOf(JsonNode group) =>
        string.Join('-', new[] { $"{group["machine_version"]}", $"{group["last_machine_version"]}" }.Distinct());

    private static JsonObject ToJson(BackupFile backup, string path, long size)
    {
        JsonObject json = ToJson(backup.Summary, path, size);
        json["epoch"] = backup.Cluster.Epoch;
        json["groups"] = new JsonArray([.. backup.Groups.Select(group => ToJson(group, backup.Summary))]);
        return json;
    }

    private static JsonObject ToJson(SavedGroup group, BackupSummary summary)
    {
        JsonObject json = ToJson(group.Snapshot);
        json.Insert(0, "name", group.Name);
        json["last_index"] = group.Log is null ? null : summary.Groups.First(range => range.Name == group.Name).LastIndex;

        // The log may activate more than the snapshot has, and a binary needs that to restore the backup.
        EffectiveVersion last = group.VersionAt(ulong.MaxValue);
        (json["last_machine_version"], json["last_behavior_level"]) = (last.Machine, last.Level);
        return json;
    }

    private static string TimeOf(long unixMs) => $"{DateTimeOffset.FromUnixTimeMilliseconds(unixMs):s}Z";
}
