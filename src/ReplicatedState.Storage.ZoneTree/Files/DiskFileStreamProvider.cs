using System.Globalization;
using System.Text;
using ReplicatedState.Runtime.Storage;
using ZoneTree.AbstractFileStream;

namespace ReplicatedState.Storage.ZoneTree;

/// <summary>Lets ZoneTree use an <see cref="IDisk"/>. ZoneTree's own provider reports success when fsync has failed.</summary>
internal sealed class DiskFileStreamProvider : IFileStreamProvider
{
    private readonly IDisk _disk;
    private readonly string _root;
    private readonly string _journal;
    private readonly StoreFailure _failure;
    private readonly int _zeroFillBytes;
    private readonly JournalSpare _spare;
    private readonly SegmentFiles _segments;

    public DiskFileStreamProvider(IDisk disk, string root, StoreFailure failure, ZoneTreeLogStoreOptions options)
    {
        _disk = disk;
        _root = root;
        _journal = Path.Combine(root, "seg", "shared");
        _failure = failure;
        _zeroFillBytes = options.ZeroFillBytes;
        _segments = new SegmentFiles(disk);
        _spare = new JournalSpare(disk, _journal, _zeroFillBytes, options.BlockBytes);
    }

    /// <summary>Prepares the next file of the journal. Returns false if it was ready.</summary>
    public bool PrepareSpare() => Attempt(_spare.Prepare);

    /// <summary>
    /// Writes the files again that an earlier process appended to. After a failed sync, Linux still shows pages that the disk lacks,
    /// and takes them for clean. No later sync would write them, so a power failure would leave a hole before synced records.
    /// </summary>
    public void RewriteJournal() => Attempt(() =>
    {
        IEnumerable<string> journal = _disk.DirectoryExists(_journal) ? GetFiles(_journal).Order(StringComparer.Ordinal) : [];
        byte[] piece = new byte[64 * 1024];
        foreach (string path in journal.Where(static path => Path.GetFileName(path).Contains(".wal", StringComparison.Ordinal))
            .Append(Path.Combine(_root, "0.meta.wal"))
            .Where(_disk.FileExists))
        {
            using IStorageFile file = _disk.Open(path, FileOpenMode.Existing);
            for (long at = 0; at < file.Length; at += piece.Length)
                file.Write(at, piece.AsSpan(0, file.Read(at, piece)));
            file.SyncData();
        }
    });

    /// <summary>
    /// Deletes the files of merged segments other than the named ones. A crash in a merge leaves the new segment or the old one, and
    /// ZoneTree never looks for them.
    /// </summary>
    public void DeleteSegmentsExcept(HashSet<string> used) => Attempt(() =>
    {
        foreach (string name in _disk.ListFiles(_root).Where(name => SegmentFiles.Includes(name) && !used.Contains(name)))
            _segments.Delete(Path.Combine(_root, name));
    });

    /// <summary>The summed sizes of files in the store's directory.</summary>
    public long BytesOf(HashSet<string> names) => Attempt(() => names.Sum(name =>
    {
        using IStorageFile file = _disk.Open(Path.Combine(_root, name), FileOpenMode.Existing);
        return file.Length;
    }));

    public IFileStream CreateFileStream(
        string path, FileMode mode, FileAccess access, FileShare share, int bufferSize = 4096, FileOptions options = FileOptions.None) =>
        Attempt<IFileStream>(() =>
        {
            if (SegmentFiles.Includes(path))
            {
                bool writable = access != FileAccess.Read;
                return new PlainFileStream(writable ? _segments.Create(path) : _segments.Open(path), _failure, writable);
            }

            bool ofJournal = Path.GetDirectoryName(path) == _journal;
            bool isFile = ofJournal && path.EndsWith(".wal", StringComparison.Ordinal);
            bool isTail = ofJournal && path.EndsWith(".wal.tail", StringComparison.Ordinal);
            if (isFile && !_disk.FileExists(path))
                BeginJournalFile(path);
            else if (isTail && !_disk.FileExists(path))
                _spare.TakeTail(path);
            IStorageFile file = Open(path, mode);
            try
            {
                return isFile ? new JournalFileStream(file, _failure, _zeroFillBytes, isSynced: HasSyncedSuccessor(path))
                    : isTail ? new TailFileStream(file, _failure, ignoreRecords: HasSuccessor(path))
                    : new PlainFileStream(file, _failure, access != FileAccess.Read);
            }
            catch
            {
                file.Dispose();
                throw;
            }
        });

    public bool FileExists(string path) => Attempt(() => _disk.FileExists(path));

    public bool DirectoryExists(string path) => Attempt(() => _disk.DirectoryExists(path));

    public void CreateDirectory(string path) => Attempt(() => _disk.CreateDirectory(path));

    /// <summary>
    /// Syncs a directory of the store. ZoneTree requests this for every directory up to the root of the file system. Those above the
    /// store's directory are ignored, because the process may have no access to them.
    /// </summary>
    public void SyncDirectory(string path)
    {
        string full = Path.GetFullPath(path);
        if (full == _root || full.StartsWith(_root + Path.DirectorySeparatorChar, StringComparison.Ordinal))
            Attempt(() => _disk.SyncDirectory(full));
    }

    public void DeleteFile(string path) => Attempt(() =>
    {
        if (SegmentFiles.Includes(path))
            _segments.Delete(path);
        else if (_disk.FileExists(path))
            _disk.Delete(path);
    });

    public void DeleteDirectory(string path, bool recursive) => Attempt(() => _disk.DeleteDirectory(path));

    public string ReadAllText(string path) => Encoding.UTF8.GetString(ReadAllBytes(path));

    public byte[] ReadAllBytes(string path) => Attempt(() =>
    {
        using IStorageFile file = _disk.Open(path, FileOpenMode.Existing);
        byte[] bytes = new byte[file.Length];
        return bytes[..file.Read(0, bytes)];
    });

    public void Replace(string sourceFileName, string destinationFileName, string destinationBackupFileName) => Attempt(() =>
    {
        if (destinationBackupFileName is not null && _disk.FileExists(destinationFileName))
            _disk.Rename(destinationFileName, destinationBackupFileName);
        _disk.Rename(sourceFileName, destinationFileName);
    });

    public DurableFileWriter GetDurableFileWriter() => new(this);

    public IReadOnlyList<string> GetDirectories(string path) => Attempt(() => Under(path, _disk.ListDirectories(path)));

    public IReadOnlyList<string> GetFiles(string path) => Attempt(() => Under(path, _disk.ListFiles(path)));

    public void MoveFile(string sourcePath, string destinationPath) => Attempt(() => _disk.Rename(sourcePath, destinationPath));

    public string CombinePaths(string path1, string path2) => Path.Combine(path1, path2);

    /// <summary>
    /// Creates a journal file, after deleting a tail that has no file. After a power failure, the name of a file can be lost while that of
    /// its tail is kept. ZoneTree would treat the records in such a tail as the beginning of the new file. At the next start, it would then
    /// drop the file's real records, even synced ones.
    /// </summary>
    private void BeginJournalFile(string path)
    {
        string orphan = path + ".tail";
        if (_disk.FileExists(orphan))
        {
            _disk.Delete(orphan);
            _disk.SyncDirectory(_journal);
        }

        _spare.TakeFile(path);
    }

    /// <summary>
    /// Whether the journal continues in another file. Then this file is closed and contains all its records, so its tail isn't needed. A
    /// power failure may have damaged the tail. In that case, ZoneTree would treat the data after the file's seal as a torn end, ignore the
    /// seal, and delete the later files with all their synced records.
    /// </summary>
    private bool HasSuccessor(string tail) => SuccessorOf(tail) is not null;

    /// <summary>Whether the tail of a later file records a sync. That sync has covered all of this file, so its end isn't torn.</summary>
    private bool HasSyncedSuccessor(string path) => SuccessorOf(path) is { } next
        && ((_disk.FileExists(next + ".tail") && JournalSpare.RecordsSync(ReadAllBytes(next + ".tail"))) || HasSyncedSuccessor(next));

    private string? SuccessorOf(string path) =>
        long.TryParse(Path.GetFileName(path).Split('.')[0], NumberStyles.None, CultureInfo.InvariantCulture, out long number)
        && Path.Combine(_journal, string.Create(CultureInfo.InvariantCulture, $"{number + 1:D20}.wal")) is var next
        && _disk.FileExists(next)
            ? next
            : null;

    private static IReadOnlyList<string> Under(string directory, IReadOnlyList<string> names) =>
        [.. names.Select(name => Path.Combine(directory, name))];

    private IStorageFile Open(string path, FileMode mode)
    {
        switch (mode)
        {
            case FileMode.Open:
                return _disk.Open(path, FileOpenMode.Existing);
            case FileMode.OpenOrCreate:
                return _disk.Open(path, FileOpenMode.ExistingOrNew);
            case FileMode.CreateNew:
                return _disk.Open(path, FileOpenMode.New);
            case FileMode.Create:
                IStorageFile file = _disk.Open(path, FileOpenMode.ExistingOrNew);
                file.SetLength(0);
                return file;
            default:
                throw new NotSupportedException($"ZoneTree opened {path} with the mode {mode}, which this store doesn't support.");
        }
    }

    private void Attempt(Action action) => Attempt(() =>
    {
        action();
        return true;
    });

    private T Attempt<T>(Func<T> action)
    {
        _failure.ThrowIfFailed();
        try
        {
            return action();
        }
        catch (StorageFailedException error)
        {
            throw _failure.Record(error);
        }
    }
}
