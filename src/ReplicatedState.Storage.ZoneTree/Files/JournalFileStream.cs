using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.ZoneTree;

/// <summary>
/// A file of the journal. It is filled with zeros ahead of the data, so that a sync has only data to write and no change of the file's
/// size.
/// </summary>
/// <remarks>
/// <para>
/// ZoneTree must not see the zeros: after a sealed file, they would make its recovery drop all later files. And the size of the file no
/// longer shows where the data ends. So the file consists of data, one marker byte, and zeros. The next append overwrites the marker, in
/// the same write that contains its data and the new marker.
/// </para>
/// <para>
/// The last byte that isn't zero shows where the data ends. If it is the marker, the data ends before it. Any other byte is itself data,
/// from a torn write. An append starts with a byte that is neither zero nor the marker. So a torn append never hides data that was synced
/// before it: either the old marker is still there, or the append's first byte is.
/// </para>
/// </remarks>
internal sealed class JournalFileStream : DiskFileStream
{
    public const byte Marker = 0xE5;
    private readonly IStorageFile _file;
    private readonly StoreFailure _failure;
    private readonly int _zeroFillBytes;
    private readonly bool _isSynced;
    private byte[] _gathered = new byte[64 * 1024];
    private int _gatheredCount;
    private long _dataEnd;
    private long _allocated;
    private long _unsyncedBytes;
    private long _lastSyncedBytes;

    public JournalFileStream(IStorageFile file, StoreFailure failure, int zeroFillBytes, bool isSynced)
        : base(file.Path)
    {
        _file = file;
        _failure = failure;
        _zeroFillBytes = zeroFillBytes;
        _isSynced = isSynced;
        _allocated = file.Length;
        _dataEnd = FindDataEnd(file);
    }

    public override long Length => _dataEnd + _gatheredCount;

    /// <summary>Zeros double the bytes that are written. That costs a large batch more than a change of the file's size does.</summary>
    private bool AreBatchesLarge => Math.Max(_unsyncedBytes, _lastSyncedBytes) >= _zeroFillBytes / 4;

    /// <summary>Truncates the data. Called only during recovery, to remove a torn end.</summary>
    public override void SetLength(long value)
    {
        Drain();
        if (value == _dataEnd)
            return;
        if (value > _dataEnd)
            throw new NotSupportedException("A journal file can only be appended to.");
        // ZoneTree would go on to delete the later files, with their synced records.
        if (_isSynced)
            throw new InvalidDataException($"{FilePath} at offset {value} of {_dataEnd}");
        try
        {
            _failure.ThrowIfFailed();
            // Write the marker before the torn bytes become zeros. Without it, data that ends with zeros would seem to be shorter.
            _file.Write(value, [Marker]);
            _file.SyncData();
            _file.WriteZeros(value + 1, _dataEnd + 1);
            _dataEnd = value;
            _allocated = Math.Max(_allocated, _file.Length);
        }
        catch (StorageFailedException error)
        {
            throw _failure.Record(error);
        }
    }

    public override void Flush(bool flushToDisk)
    {
        Drain();
        if (!flushToDisk)
            return;
        try
        {
            // Sync even if this stream wrote nothing: existing data may be unsynced since an earlier process was killed. ZoneTree requests
            // this sync when it takes over such a file.
            _failure.ThrowIfFailed();
            _file.SyncData();
            (_lastSyncedBytes, _unsyncedBytes) = (_unsyncedBytes, 0);
        }
        catch (StorageFailedException error)
        {
            throw _failure.Record(error);
        }
    }

    protected override int ReadAt(long position, Span<byte> into)
    {
        Drain();
        int count = (int)Math.Clamp(_dataEnd - position, 0, into.Length);
        return _file.Read(position, into[..count]);
    }

    protected override void WriteAt(long position, ReadOnlySpan<byte> bytes)
    {
        if (position != Length)
            throw new NotSupportedException("A journal file can only be written at its end.");
        if (_gathered.Length - 1 - _gatheredCount < bytes.Length)
            Array.Resize(ref _gathered, Math.Max(_gathered.Length * 2, _gatheredCount + bytes.Length + 1));
        bytes.CopyTo(_gathered.AsSpan(_gatheredCount));
        _gatheredCount += bytes.Length;
        _unsyncedBytes += bytes.Length;
    }

    protected override void CloseFile()
    {
        try
        {
            if (!_failure.HasFailed)
                Drain();
        }
        finally
        {
            _file.Dispose();
        }
    }

    /// <summary>Writes the buffered data and the marker in one write.</summary>
    private void Drain()
    {
        if (_gatheredCount == 0)
            return;
        Invariant.Holds(_gathered[0] is not (0 or Marker), "an append to the journal begins with a byte that marks it as data");
        _gathered[_gatheredCount] = Marker;
        try
        {
            _failure.ThrowIfFailed();
            long needed = _dataEnd + _gatheredCount + 1;
            if (AreBatchesLarge)
                _allocated = Math.Max(_allocated, needed);
            for (; _allocated < needed; _allocated += _zeroFillBytes)
                _file.WriteZeros(_allocated, _allocated + _zeroFillBytes);
            _file.Write(_dataEnd, _gathered.AsSpan(0, _gatheredCount + 1));
        }
        catch (StorageFailedException error)
        {
            throw _failure.Record(error);
        }

        _dataEnd += _gatheredCount;
        _gatheredCount = 0;
    }

    /// <summary>
    /// The end of the data in a journal file: the position of the marker, or, after a torn write, the position after the last byte that
    /// isn't zero.
    /// </summary>
    internal static long FindDataEnd(IStorageFile file)
    {
        Span<byte> block = new byte[64 * 1024];
        for (long end = file.Length; end > 0;)
        {
            long start = Math.Max(0, end - block.Length);
            Span<byte> bytes = block[..(int)(end - start)];
            if (file.Read(start, bytes) != bytes.Length)
                throw new StorageFailedException(
                    $"The journal ended while it was read: {file.Path}. Another process uses the directory: stop it.");
            int last = bytes.LastIndexOfAnyExcept((byte)0);
            if (last >= 0)
                return start + (bytes[last] == Marker ? last : last + 1);
            end = start;
        }

        return 0;
    }
}
