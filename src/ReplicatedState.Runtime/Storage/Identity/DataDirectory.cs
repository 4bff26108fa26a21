namespace ReplicatedState.Runtime.Storage;

/// <summary>
/// A node's data directory, locked by this process. It holds the identity, the log, the snapshots and the records of what isn't trusted.
/// </summary>
/// <remarks>
/// <code>
/// node.json   the node's identity
/// addresses.json  the last known addresses of the other members
/// encodings.json  the encoding with which each machine last ran here
/// keys        the data keys, if the log and the snapshots are encrypted
/// LOCK        held by the process that uses it
/// recovery    marks a recovery by force that isn't finished
/// reserve     space that is freed when the device is nearly full
/// raft/       entries, hard states and snapshot metadata of all groups; OWNER names their node
/// snap/       snapshot files, a directory per group
/// distrust/   records of quarantines and lost entries; usually missing
/// </code>
/// </remarks>
public sealed class DataDirectory : IDisposable
{
    internal const string KeysName = "keys";
    internal const string LockName = "LOCK";

    private const string LogName = "raft";
    private const string SnapshotName = "snap";

    private readonly Stack<IDisposable?> _locks = [];
    private readonly string _identityPath;
    private readonly Lock _identityGate = new();
    private readonly NodeIdentityFile _identity;

    private DataDirectory(IDisk disk, string path)
    {
        Disk = disk;
        Path = path;
        _identityPath = System.IO.Path.Combine(path, "node.json");
        _identity = new NodeIdentityFile(disk, _identityPath);
    }

    /// <summary>The file system that holds it.</summary>
    public IDisk Disk { get; }

    /// <summary>Its absolute path.</summary>
    public string Path { get; }

    /// <summary>The log store's directory.</summary>
    public string LogPath => System.IO.Path.Combine(Path, LogName);

    /// <summary>The snapshot store's directory.</summary>
    public string SnapshotPath => System.IO.Path.Combine(Path, SnapshotName);

    /// <summary>The directory for the records of quarantines and lost entries.</summary>
    internal string DistrustPath => System.IO.Path.Combine(Path, "distrust");

    /// <summary>The file with the last known addresses of the other members.</summary>
    internal string AddressesPath => System.IO.Path.Combine(Path, "addresses.json");

    /// <summary>The file with the encoding with which each machine last ran here.</summary>
    internal string EncodingsPath => System.IO.Path.Combine(Path, "encodings.json");

    /// <summary>The file with the data keys.</summary>
    internal string KeysPath => System.IO.Path.Combine(Path, KeysName);

    /// <summary>The file that reserves space for when the device is nearly full.</summary>
    internal string ReservePath => System.IO.Path.Combine(Path, "reserve");

    /// <summary>Whether the file with the identity is there. Not every file system shows it while it is replaced. Any thread.</summary>
    internal bool HasIdentity
    {
        get
        {
            lock (_identityGate)
                return Disk.FileExists(_identityPath);
        }
    }

    /// <summary>Creates the directory if it is missing, and locks it.</summary>
    /// <exception cref="StorageFailedException">Another process uses it, or it can't be created.</exception>
    public static DataDirectory Open(IDisk disk, string path)
    {
        string full = System.IO.Path.GetFullPath(path);
        disk.CreateDirectory(full);
        var directory = new DataDirectory(disk, full);
        try
        {
            directory._locks.Push(disk.Lock(System.IO.Path.Combine(full, LockName)));

            // Each may be a volume that another node has too. Earlier releases would refuse a lock file in the log's directory.
            directory._locks.Push(disk.LockDirectory(directory.LogPath));
            directory._locks.Push(disk.LockDirectory(directory.SnapshotPath));
            return directory;
        }
        catch
        {
            directory.Dispose();
            throw;
        }
    }

    /// <summary>The stored identity; null if the directory was never formatted.</summary>
    /// <exception cref="StorageFailedException">The identity can't be read, is damaged, or is missing although there is data.</exception>
    public NodeIdentity? ReadIdentity()
    {
        NodeIdentity? identity = _identity.Read();
        if (identity is null && (Disk.FileExists(KeysPath) || HasUsedFolders()))
        {
            throw new StorageFailedException(
                $"The data directory {Path} holds data but no node.json, so it isn't known which node's data it is. "
                + "If a restore was interrupted, empty the directory and repeat the restore. Otherwise put the node's own node.json back. "
                + Advice.ReplaceNode);
        }

        return identity;
    }

    /// <summary>Replaces the identity; durable when it returns.</summary>
    public void WriteIdentity(NodeIdentity identity)
    {
        lock (_identityGate)
            _identity.Write(identity);
    }

    /// <summary>Unlocks the directory.</summary>
    public void Dispose()
    {
        lock (_locks)
        {
            while (_locks.TryPop(out IDisposable? held))
                held?.Dispose();
        }
    }

    /// <summary>The name of something that a new data directory lacks, or null. Its log and snapshots may have empty volumes.</summary>
    internal static string? FindContent(IDisk disk, string path) => NamesIn(disk, path).FirstOrDefault(name => name switch
    {
        LockName => false,
        LogName or SnapshotName when System.IO.Path.Combine(path, name) is var folder && disk.DirectoryExists(folder) =>
            NamesIn(disk, folder).Any(),
        _ => true,
    });

    /// <summary>The root of a new volume has lost+found.</summary>
    private static IEnumerable<string> NamesIn(IDisk disk, string path) =>
        disk.ListFiles(path).Concat(disk.ListDirectories(path)).Except(["lost+found"]);

    /// <summary>Empty folders are new volumes, unless other files show that a node has run here: then they may only be unmounted.</summary>
    private bool HasUsedFolders() => (Disk.DirectoryExists(LogPath) || Disk.DirectoryExists(SnapshotPath))
        && (Disk.FileExists(AddressesPath) || Disk.FileExists(EncodingsPath)
            || ((string[])[LogPath, SnapshotPath, DistrustPath]).Any(folder => NamesIn(Disk, folder).Any()));
}
