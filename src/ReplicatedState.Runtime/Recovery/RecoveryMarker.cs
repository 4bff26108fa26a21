using System.Globalization;
using System.Text;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>
/// The positions at which a forced recovery appends its entries. They are chosen once, and stored before anything else is changed.
/// </summary>
/// <param name="Epoch">The new epoch.</param>
/// <param name="Starts">The position of the first new entry of each group.</param>
internal sealed record RecoveryMarker(uint Epoch, IReadOnlyDictionary<GroupId, LogPosition> Starts);

/// <summary>
/// The file <c>recovery</c> in a data directory. While it exists, no node starts from the directory, because only some of its groups may be
/// in the new epoch. The file is written under another name, synced and renamed, so that after a crash it is complete or doesn't exist.
/// </summary>
internal sealed class RecoveryMarkerFile(DataDirectory directory)
{
    private const string Heading = "replicatedstate recovery 1";
    private const int BytesMax = 1024 * 1024;

    public string Path { get; } = System.IO.Path.Combine(directory.Path, "recovery");

    /// <exception cref="StorageFailedException">A recovery was started and not finished.</exception>
    public static void RefuseUnfinished(DataDirectory directory)
    {
        var file = new RecoveryMarkerFile(directory);
        if (directory.Disk.FileExists(file.Path))
        {
            throw new StorageFailedException(
                $"A recovery by force was begun in the data directory {directory.Path} and not finished ({file.Path}). "
                + $"Finish it: rsctl recover force-new-cluster --data {directory.Path} --yes");
        }
    }

    public RecoveryMarker? Read()
    {
        if (!directory.Disk.FileExists(Path))
            return null;
        using IStorageFile file = directory.Disk.Open(Path, FileOpenMode.Existing);
        if (file.Length > BytesMax)
            throw Damaged();
        var bytes = new byte[file.Length];
        if (file.Read(0, bytes) != bytes.Length)
            throw Damaged();
        string[] lines = Encoding.UTF8.GetString(bytes).Split('\n');
        // The line before the final line break is the checksum of the others.
        if (lines.Length < 4 || lines[0] != Heading || lines[^1].Length > 0 || lines[^2] != ChecksumOf(lines[..^2]))
            throw Damaged();
        var starts = new Dictionary<GroupId, LogPosition>();
        foreach (string line in lines[2..^2])
        {
            ulong[] numbers = [.. line.Split(' ').Select(static number => ulong.Parse(number, CultureInfo.InvariantCulture))];
            starts.Add(new GroupId((uint)numbers[0]), new LogPosition(numbers[1], numbers[2]));
        }

        return new RecoveryMarker(uint.Parse(lines[1], CultureInfo.InvariantCulture), starts);
    }

    /// <summary>Writes the file; durable when the method returns.</summary>
    public void Write(RecoveryMarker marker)
    {
        List<string> lines = [Heading, marker.Epoch.ToString(CultureInfo.InvariantCulture)];
        foreach ((GroupId group, LogPosition start) in marker.Starts.OrderBy(static start => start.Key))
            lines.Add(string.Create(CultureInfo.InvariantCulture, $"{group.Value} {start.Index} {start.Term}"));
        lines.Add(ChecksumOf([.. lines]));
        directory.Disk.Replace(Path, Encoding.UTF8.GetBytes(string.Join('\n', lines) + "\n"));
    }

    /// <summary>Deletes the file when the recovery is complete; durable when the method returns.</summary>
    public void Delete()
    {
        directory.Disk.Delete(Path);
        directory.Disk.SyncDirectory(directory.Path);
    }

    private static string ChecksumOf(string[] lines) =>
        Crc32C.Of(Encoding.UTF8.GetBytes(string.Join('\n', lines))).ToString("x8", CultureInfo.InvariantCulture);

    private StorageFailedException Damaged() =>
        new($"The mark of an unfinished recovery is damaged: {Path}. Restore the data directory from a copy and begin again.");
}
