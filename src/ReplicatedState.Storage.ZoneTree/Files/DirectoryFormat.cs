using System.Buffers.Binary;
using System.Text;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.ZoneTree;

/// <summary>
/// Checks the format of a log directory. A journal can be read only by the file streams that wrote it, and ZoneTree takes the mode of its
/// journal from the disk.
/// </summary>
internal static class DirectoryFormat
{
    private const string MarkerName = "FORMAT";
    private const string Content = "ReplicatedState log, format 1: ZoneTree, shared journal, end-marked files\n";
    private const int ManifestBytes = 48;
    private const int ManifestModeOffset = 12;
    private const int SharedMode = 4;

    /// <summary>Marks an empty directory with the format, and refuses a directory of another format.</summary>
    /// <exception cref="StorageFailedException">Another program, or another version of this store, has written the directory.</exception>
    public static void Ensure(IDisk disk, string directory)
    {
        disk.CreateDirectory(directory);
        string marker = Path.Combine(directory, MarkerName);
        if (disk.FileExists(marker))
        {
            string found = Encoding.UTF8.GetString(ReadAll(disk, marker));
            if (found != Content)
                throw Foreign(directory, $"its {MarkerName} file says \"{found.Trim()}\"");
            CheckMode(disk, directory);
            return;
        }

        if (disk.ListFiles(directory).Any(static name => name is not (MarkerName + ".new" or LogStoreType.PlaceholderFile))
            || disk.ListDirectories(directory).Any(static name => name != "lost+found"))
            throw Foreign(directory, $"it has no {MarkerName} file");
        disk.Replace(marker, Encoding.UTF8.GetBytes(Content));
    }

    /// <summary>
    /// Refuses other journal modes. In them, ZoneTree acknowledges writes that it hasn't synced, or recovers a state that isn't a prefix of
    /// the writes.
    /// </summary>
    private static void CheckMode(IDisk disk, string directory)
    {
        string manifest = Path.Combine(directory, "seg", "shared", "manifest");
        if (!disk.FileExists(manifest))
            return; // a crash during creation: no write was acknowledged
        byte[] bytes = ReadAll(disk, manifest);
        if (bytes.Length != ManifestBytes || BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(ManifestModeOffset)) != SharedMode)
            throw Foreign(directory, $"the journal's manifest {manifest} isn't one of the shared mode, at offset {ManifestModeOffset}");
    }

    private static byte[] ReadAll(IDisk disk, string path)
    {
        using IStorageFile file = disk.Open(path, FileOpenMode.Existing);
        byte[] bytes = new byte[Math.Min(file.Length, 4096)];
        return bytes[..file.Read(0, bytes)];
    }

    private static StorageFailedException Foreign(string directory, string why) => new(
        $"The log directory {directory} was not written by this store: {why}. "
        + "Give the node an empty data directory and let it join again as a new member, or start the version that wrote it.");
}
