using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.ZoneTree;

/// <summary>A file that <see cref="OpenFileLimit"/> may close between two calls. The next call opens it again. Any thread.</summary>
internal sealed class ClosableFile : IStorageFile
{
    private readonly Lock _gate = new();
    private readonly IDisk _disk;
    private readonly OpenFileLimit _limit;
    private IStorageFile? _file;
    private bool _isUnsynced;
    private bool _disposed;

    public ClosableFile(IDisk disk, OpenFileLimit limit, string path, FileOpenMode mode)
    {
        (_disk, _limit, Path) = (disk, limit, path);
        limit.MakeRoom();
        _file = disk.Open(path, mode);
        _isUnsynced = mode != FileOpenMode.Existing;
        limit.Add(this);
    }

    public string Path { get; }

    public long Length
    {
        get
        {
            lock (_gate)
                return Opened().Length;
        }
    }

    public int Read(long offset, Span<byte> into)
    {
        lock (_gate)
            return Opened().Read(offset, into);
    }

    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
            OpenedForChange().Write(offset, bytes);
    }

    public void SetLength(long length)
    {
        lock (_gate)
            OpenedForChange().SetLength(length);
    }

    public IMappedFile Map(int length) => throw new NotSupportedException("A mapping would keep the file open.");

    public void SyncData()
    {
        lock (_gate)
        {
            Opened().SyncData();
            _isUnsynced = false;
        }
    }

    /// <summary>Closes the file unless it is in use or unsynced: a sync through a later descriptor could miss a failed write.</summary>
    public bool TryClose()
    {
        if (!_gate.TryEnter())
            return false;
        try
        {
            if (!_isUnsynced)
                Interlocked.Exchange(ref _file, null)?.Dispose();
            return !_isUnsynced;
        }
        finally
        {
            _gate.Exit();
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _disposed = true;
            _limit.Remove(this);
            Interlocked.Exchange(ref _file, null)?.Dispose();
        }
    }

    private IStorageFile OpenedForChange()
    {
        IStorageFile file = Opened();
        _isUnsynced = true;
        return file;
    }

    private IStorageFile Opened()
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        if (_file is not null)
            return _file;
        _limit.MakeRoom();
        _file = _disk.Open(Path, FileOpenMode.Existing);
        _limit.Add(this);
        return _file;
    }
}
