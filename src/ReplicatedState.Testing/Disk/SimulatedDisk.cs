using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Testing;

/// <summary>
/// A disk in memory that treats unsynced data like a real one when the power fails: it loses, keeps or tears the data, in any order.
/// </summary>
/// <remarks>
/// <para>The seed determines all decisions. Every change of files and directories is one numbered operation, so that a test can cut the
/// power at each of them and replay the run.</para>
/// <para>Safe for concurrent use, but only a single-threaded run is reproducible.</para>
/// </remarks>
public sealed partial class SimulatedDisk : IDisk
{
    private readonly Lock _gate = new();
    private readonly SeededRandom _random;
    private readonly SimulatedDiskOptions _options;
    private readonly HashSet<string> _directories = ["/"];
    private readonly HashSet<string> _locks = [];
    private readonly List<DirectoryChange> _unsyncedChanges = [];
    private readonly HashSet<SimulatedInode> _counted = [];
    private Dictionary<string, SimulatedInode> _shown = new(StringComparer.Ordinal);
    private readonly Dictionary<string, SimulatedInode> _medium = new(StringComparer.Ordinal);

    /// <summary>Creates an empty file system.</summary>
    public SimulatedDisk(ulong seed, SimulatedDiskOptions? options = null)
    {
        _random = new SeededRandom(seed);
        _options = options ?? new SimulatedDiskOptions();
        CapacityBytes = _options.CapacityBytes;
    }

    /// <inheritdoc/>
    public IStorageFile Open(string path, FileOpenMode mode)
    {
        path = Portable(path);
        lock (_gate)
        {
            ThrowIfOff();
            if (_shown.TryGetValue(path, out SimulatedInode? inode))
                return mode == FileOpenMode.New
                    ? throw Failed("open the file", path, "it exists already")
                    : new SimulatedFile(this, path, inode);
            if (mode == FileOpenMode.Existing)
                throw Failed("open the file", path, "there is none");
            string directory = DirectoryOf(path);
            if (!_directories.Contains(directory))
                throw Failed("create the file", path, "its directory doesn't exist");
            BeginOperation("create", path);
            inode = new SimulatedInode();
            Change(new DirectoryChange(directory, path, inode));
            return new SimulatedFile(this, path, inode);
        }
    }

    /// <inheritdoc/>
    public bool FileExists(string path)
    {
        path = Portable(path);
        lock (_gate)
        {
            ThrowIfOff();
            return _shown.ContainsKey(path);
        }
    }

    /// <inheritdoc/>
    public bool DirectoryExists(string path)
    {
        path = Portable(path);
        lock (_gate)
        {
            ThrowIfOff();
            return _directories.Contains(path);
        }
    }

    /// <inheritdoc/>
    public void CreateDirectory(string path)
    {
        path = Portable(path);
        lock (_gate)
        {
            ThrowIfOff();
            if (_directories.Contains(path))
                return;
            BeginOperation("create the directory", path);
            for (string at = path; _directories.Add(at); at = DirectoryOf(at))
            {
            }
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> ListFiles(string directory)
    {
        directory = Portable(directory);
        lock (_gate)
        {
            ThrowIfOff();
            return [.. _shown.Keys
                .Where(path => DirectoryOf(path) == directory)
                .Select(path => Path.GetFileName(path))
                .Order(StringComparer.Ordinal)];
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> ListDirectories(string directory)
    {
        directory = Portable(directory);
        lock (_gate)
        {
            ThrowIfOff();
            return [.. _directories
                .Where(path => path != "/" && DirectoryOf(path) == directory)
                .Select(path => Path.GetFileName(path))
                .Order(StringComparer.Ordinal)];
        }
    }

    /// <inheritdoc/>
    public void Delete(string path)
    {
        path = Portable(path);
        lock (_gate)
        {
            ThrowIfOff();
            if (!_shown.ContainsKey(path))
                throw Failed("delete the file", path, "there is none");
            BeginOperation("delete", path);
            Change(new DirectoryChange(DirectoryOf(path), path, null));
        }
    }

    /// <inheritdoc/>
    public void DeleteDirectory(string path)
    {
        path = Portable(path);
        lock (_gate)
        {
            ThrowIfOff();
            BeginOperation("delete the directory", path);
            _directories.RemoveWhere(directory => directory == path || IsUnder(directory, path));
            foreach (string file in _shown.Keys.Where(file => IsUnder(file, path)).ToList())
                Change(new DirectoryChange(DirectoryOf(file), file, null));
        }
    }

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        (from, to) = (Portable(from), Portable(to));
        lock (_gate)
        {
            ThrowIfOff();
            if (!_shown.TryGetValue(from, out SimulatedInode? inode))
                throw Failed($"rename {from}", to, "there is no such file");
            BeginOperation($"rename {from}", to);
            Change(new DirectoryChange(DirectoryOf(to), to, inode, from));
        }
    }

    /// <inheritdoc/>
    public void SyncDirectory(string path)
    {
        path = Portable(path);
        lock (_gate)
        {
            ThrowIfOff();
            BeginOperation("sync the directory", path);
            CountSync(path, inode: null);
            foreach (DirectoryChange change in _unsyncedChanges.Where(change => change.Directory == path))
                change.ApplyTo(_medium);
            _unsyncedChanges.RemoveAll(change => change.Directory == path);
        }
    }

    /// <inheritdoc/>
    public long FreeBytes(string path)
    {
        lock (_gate)
            return Math.Max(0, CapacityBytes - UsedBytes);
    }

    /// <inheritdoc/>
    public long TotalBytes(string path) => CapacityBytes;

    /// <inheritdoc/>
    public IDisposable Lock(string path)
    {
        path = Portable(path);
        lock (_gate)
        {
            ThrowIfOff();
            return _locks.Add(path)
                ? new HeldLock(this, path)
                : throw new StorageFailedException(
                    $"The data directory {DirectoryOf(path)} is in use by another process: two nodes on one directory would destroy it.");
        }
    }

    /// <summary>Windows makes <c>C:\data</c> of <c>/data</c>. Here both are the same, so a seed runs alike everywhere.</summary>
    private static string Portable(string path) => (path is [_, ':', '\\' or '/', ..] ? path[2..] : path).Replace('\\', '/');

    private static string DirectoryOf(string path) => Portable(Path.GetDirectoryName(path) ?? "/");

    private static bool IsUnder(string path, string directory) => path.StartsWith(directory + "/", StringComparison.Ordinal);

    private static StorageFailedException Failed(string what, string path, string why) => new($"Can't {what}: {path}: {why}.");

    private void Change(DirectoryChange change)
    {
        change.ApplyTo(_shown);
        if (_options.StrictDirectories)
            _unsyncedChanges.Add(change);
        else
            change.ApplyTo(_medium);
    }

    private sealed class HeldLock(SimulatedDisk disk, string path) : IDisposable
    {
        public void Dispose()
        {
            lock (disk._gate)
                disk._locks.Remove(path);
        }
    }
}
