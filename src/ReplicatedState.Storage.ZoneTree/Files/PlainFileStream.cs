using System.Buffers;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.ZoneTree;

/// <summary>A file for metadata or merged segments. Small writes are buffered; all other operations go directly to the file.</summary>
internal sealed class PlainFileStream(IStorageFile file, StoreFailure failure, bool writable) : DiskFileStream(file.Path)
{
    private const int GatheredBytesMax = 64 * 1024;

    /// <summary>Held only until it is written, because ZoneTree keeps the stream of a finished part.</summary>
    private byte[]? _gathered;
    private long _gatheredAt;
    private int _gatheredCount;

    public override bool CanWrite => writable;

    public override long Length => Math.Max(file.Length, _gatheredCount > 0 ? _gatheredAt + _gatheredCount : 0);

    public override void SetLength(long value)
    {
        Drain();
        try
        {
            failure.ThrowIfFailed();
            file.SetLength(value);
        }
        catch (StorageFailedException error)
        {
            throw failure.Record(error);
        }
    }

    public override void Flush(bool flushToDisk)
    {
        Drain();
        // ZoneTree also flushes files that it only reads; these need no sync. A writable file is synced even if this stream wrote nothing,
        // because an earlier process may have left it unsynced.
        if (!flushToDisk || !writable)
            return;
        try
        {
            failure.ThrowIfFailed();
            file.SyncData();
        }
        catch (StorageFailedException error)
        {
            throw failure.Record(error);
        }
    }

    protected override int ReadAt(long position, Span<byte> into)
    {
        Drain();
        return file.Read(position, into);
    }

    protected override void WriteAt(long position, ReadOnlySpan<byte> bytes)
    {
        if (_gatheredCount > 0 && (position != _gatheredAt + _gatheredCount || bytes.Length > GatheredBytesMax - _gatheredCount))
            Drain();
        if (bytes.Length >= GatheredBytesMax)
        {
            WriteThrough(position, bytes);
            return;
        }

        if (_gatheredCount == 0)
            _gatheredAt = position;
        _gathered ??= ArrayPool<byte>.Shared.Rent(GatheredBytesMax);
        bytes.CopyTo(_gathered.AsSpan(_gatheredCount));
        _gatheredCount += bytes.Length;
    }

    protected override void CloseFile()
    {
        try
        {
            if (!failure.HasFailed)
                Drain();
        }
        finally
        {
            file.Dispose();
        }
    }

    private void Drain()
    {
        if (_gathered is null)
            return;
        WriteThrough(_gatheredAt, _gathered.AsSpan(0, _gatheredCount));
        ArrayPool<byte>.Shared.Return(_gathered);
        (_gathered, _gatheredCount) = (null, 0);
    }

    private void WriteThrough(long position, ReadOnlySpan<byte> bytes)
    {
        try
        {
            failure.ThrowIfFailed();
            file.Write(position, bytes);
        }
        catch (StorageFailedException error)
        {
            throw failure.Record(error);
        }
    }
}
