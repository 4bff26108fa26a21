using System.Buffers.Binary;
using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using ReplicatedState.Cli.Backups;
using ReplicatedState.Cli.Output;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Encryption;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Cli.Snapshots;

/// <summary>
/// <c>rsctl snapshot inspect</c> and <c>verify</c>: check every byte of a backup or of a node's snapshot file. The first also prints what
/// it holds.
/// </summary>
internal static class InspectSnapshot
{
    public static Command Create() => Create(
        "inspect", "Checks every byte of a file, and prints the groups of a backup, or the position and names in a snapshot.", true);

    public static Command CreateVerify() => Create("verify", "Checks every byte of a backup or a snapshot file.", false);

    private static Command Create(string name, string description, bool inDetail)
    {
        var file = new Argument<FileInfo>("file") { Description = "A backup, or a file in the directory snap of a node, which may run." };
        return new Command(name, description) { file }.Runs(call => Run(call, call.Get(file).FullName, inDetail));
    }

    private static int Run(Invocation call, string path, bool inDetail)
    {
        Printer printer = call.Printer;
        using FileStream stream = BackupReport.Open(path);
        var file = new StreamFile(stream, path);
        if (BackupFormat.IsBackup(file))
        {
            JsonObject backup = BackupReport.Describe(call, stream, path);
            printer.Print(backup, inDetail ? to => BackupReport.Write(backup, to) : WriteIntact);
        }
        else if (Path.GetExtension(path) != ".snap" && !BeginsLikeSnapshot(file) && !DecryptedFile.IsEncrypted(file))
        {
            // The advice for a damaged snapshot, to empty a data directory, would be wrong here.
            throw new ToolException(ExitCode.Failed, $"{path} is neither a backup nor a snapshot, or its beginning is damaged.");
        }
        else
        {
            SnapshotSummary snapshot = SnapshotSummary.Read(DiskOf(call, file), path);
            printer.Print(ToJson(snapshot), inDetail ? to => Write(snapshot, to) : WriteIntact);
        }

        return ExitCode.Done;

        void WriteIntact(TextWriter to) => to.WriteLine($"{path} is intact.");
    }

    private static IDisk DiskOf(Invocation call, StreamFile snapshot)
    {
        IDisk disk = LocalDisk.ForReading();
        if (!DecryptedFile.IsEncrypted(snapshot))
            return disk;
        string data = Path.GetFullPath("../../..", snapshot.Path);
        return disk.FileExists(Path.Combine(data, DataDirectory.KeysName))
            ? DataProtection.Open(disk, data, call.Keys).SnapshotDisk
            : throw new ToolException(ExitCode.Failed, $"{snapshot.Path} is encrypted, and can be read only within its data directory.");
    }

    private static bool BeginsLikeSnapshot(StreamFile file)
    {
        Span<byte> start = stackalloc byte[sizeof(ulong)];
        return file.Read(0, start) == start.Length
            && BinaryPrimitives.ReadUInt64LittleEndian(start) == SnapshotFileFormat.Magic;
    }

    private static JsonObject ToJson(SnapshotSummary snapshot)
    {
        JsonObject json = BackupReport.ToJson(snapshot.File);
        json["cluster"] = snapshot.File.Header.ClusterGuid;
        json["commands"] = Names(snapshot.Commands);
        json["events"] = Names(snapshot.Events);
        json["state"] = Names(snapshot.State);
        return json;

        static JsonArray Names(IReadOnlyDictionary<uint, string> names) =>
            [.. names.Select(static pair => new JsonObject { ["id"] = pair.Key, ["name"] = pair.Value })];
    }

    private static void Write(SnapshotSummary snapshot, TextWriter to)
    {
        SnapshotHeader header = snapshot.File.Header;
        string time = DateTimeOffset.FromUnixTimeMilliseconds(header.Meta.LogTimeMs).ToString("O", CultureInfo.InvariantCulture);
        to.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"intact    {snapshot.File.SizeBytes} bytes, SHA-256 {Convert.ToHexStringLower(snapshot.File.Sha256.AsSpan())}"));
        to.WriteLine($"cluster   {header.ClusterGuid}, group {header.Group}");
        to.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"machine   '{header.MachineName}', version {header.MachineVersion} in effect, "
            + $"written by a binary of version {snapshot.BinaryVersion}"));
        to.WriteLine(string.Create(CultureInfo.InvariantCulture, $"behaviour level {header.BehaviorLevel} in effect"));
        to.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"position  entry {header.Meta.Index} of term {header.Meta.Term}, log time {time}, apply hash {snapshot.ApplyHash:x32}"));
        to.WriteLine($"members   {header.Meta.Configuration}");
        WriteNames("commands", snapshot.Commands, to);
        WriteNames("events", snapshot.Events, to);
        WriteNames("state", snapshot.State, to);
    }

    /// <summary>Prints ids as in the contract file: explicit numbers in decimal, hashes of names in hexadecimal.</summary>
    private static void WriteNames(string what, IReadOnlyDictionary<uint, string> names, TextWriter to)
    {
        if (names.Count == 0)
            return;
        to.WriteLine();
        to.WriteLine(what);
        foreach ((uint id, string name) in names.OrderBy(static pair => pair.Value, StringComparer.Ordinal))
            to.WriteLine(string.Create(CultureInfo.InvariantCulture, $"  {(id < 0x8000_0000 ? $"{id}" : $"0x{id:X8}"),10}  {name}"));
    }
}
