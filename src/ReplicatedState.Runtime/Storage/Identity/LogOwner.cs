using System.Text;

namespace ReplicatedState.Runtime.Storage;

/// <summary>
/// The file in the log's directory that names its node. With another member's log, a node would forget its own votes and the entries that
/// it has acknowledged. Nothing in the log shows that, because all members have the same entries.
/// </summary>
internal static class LogOwner
{
    private const string FileName = "OWNER";
    private const int BytesMax = 256;

    /// <summary>Whether a name is that of the file, or of its unfinished replacement.</summary>
    public static bool IsFile(string name) => name is FileName or FileName + ".new";

    /// <summary>Refuses the log of another node. A log without the file passes: earlier releases wrote none.</summary>
    /// <exception cref="StorageFailedException">The file names another node, or can't be read.</exception>
    public static void Require(DataDirectory directory, NodeIdentity identity)
    {
        string path = PathIn(directory);
        if (!ToleratesFile(directory) || !directory.Disk.FileExists(path))
            return;
        using IStorageFile file = directory.Disk.Open(path, FileOpenMode.Existing);
        Span<byte> bytes = stackalloc byte[BytesMax];
        string owner = Encoding.UTF8.GetString(bytes[..file.Read(0, bytes)]).Trim();
        if (owner != Describe(identity))
        {
            throw new StorageFailedException(
                $"The log in {directory.LogPath} belongs to another node: its file {FileName} says \"{owner}\", and node.json says "
                + $"\"{Describe(identity)}\". Is the wrong volume mounted, or was the log or node.json copied? Put this node's own back. "
                + Advice.ReplaceNode);
        }
    }

    /// <summary>Writes the file if it is missing. The store must be open, because it refuses to begin in a directory with files.</summary>
    public static void Record(DataDirectory directory, NodeIdentity identity)
    {
        if (ToleratesFile(directory) && !directory.Disk.FileExists(PathIn(directory)))
            directory.Disk.Replace(PathIn(directory), Encoding.UTF8.GetBytes(Describe(identity) + "\n"));
    }

    /// <summary>An application's own store may refuse unknown files. So does the first release, which can open some journals.</summary>
    private static bool ToleratesFile(DataDirectory directory) => LogStoreType.Of(directory) is { } type
        && (type != "journal" || directory.Disk.FileExists(Path.Combine(directory.LogPath, NewestSegment.FileName)));

    private static string Describe(NodeIdentity identity) => $"{identity.Name} {identity.RaftId}";

    private static string PathIn(DataDirectory directory) => Path.Combine(directory.LogPath, FileName);
}
