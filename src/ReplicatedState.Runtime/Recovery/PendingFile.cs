using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>
/// A file that only its owner can read, and that gets its name when it is complete and durable. So a failure leaves an older file of that
/// name as it was.
/// </summary>
internal sealed class PendingFile : IDisposable
{
    private readonly IDisk _disk = LocalDisk.ForThisSystem();
    private readonly string _path;
    private readonly string _aside;

    public PendingFile(string path)
    {
        // The rename would replace a link, a pipe, or a device such as /dev/stdout.
        if (_disk.DirectoryExists(path) || Path.GetDirectoryName(path) is "/dev" or "/dev/fd" || Path.GetFileName(path) == "-"
            || IsPipe(path))
            throw new InvalidConfigurationException($"{path} is a directory or a stream: name a file.");
        if (new FileInfo(path) is { LinkTarget: not null } link)
            path = link.ResolveLinkTarget(returnFinalTarget: true)!.FullName;
        _path = path;
        _aside = $"{path}.{Path.GetRandomFileName()[..8]}.part";
        string directory = Path.GetDirectoryName(path) ?? path; // a missing drive has no parent
        if (!_disk.DirectoryExists(directory))
            throw new StorageFailedException($"There is no directory {directory}.");
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, BufferSize = 0 };
        if (OperatingSystem.IsWindows())
            options.Share = FileShare.ReadWrite; // Complete opens the file a second time
        else
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        Stream = new FileStream(_aside, options);
    }

    public FileStream Stream { get; }

    /// <summary>Gives the file its name, or another one in the same directory.</summary>
    public void Complete(string? path = null)
    {
        // A network file system may report a failed write only to the first sync or close, and .NET ignores the errors of both.
        using (IStorageFile file = _disk.Open(_aside, FileOpenMode.Existing))
            file.SyncData();
        Stream.Dispose();
        _disk.Publish(_aside, path ?? _path);
    }

    public void Dispose()
    {
        Stream.Dispose();
        if (_disk.FileExists(_aside))
            _disk.Delete(_aside);
    }

    private bool IsPipe(string path)
    {
        if (!_disk.FileExists(path))
            return false;
        using var existing = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        return !existing.CanSeek;
    }
}
