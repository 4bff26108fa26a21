using System.IO.Hashing;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.ZoneTree;

/// <summary>A file that is hashed while it is appended to, so that its checksum needs no second pass.</summary>
/// <param name="file">The file, which is disposed with this one.</param>
/// <param name="onSynced">Gets the checksum whenever a change has become durable.</param>
internal sealed class HashedFile(IStorageFile file, Action<byte[]>? onSynced = null) : IStorageFile
{
    private const int PieceBytes = 64 * 1024;
    private readonly XxHash3 _hash = new();
    private long _hashedBytes;
    private bool _isSynced;

    public string Path => file.Path;

    public long Length => file.Length;

    /// <summary>The hash of the whole file. Reads what wasn't appended through this object.</summary>
    public byte[] Checksum()
    {
        byte[] piece = new byte[Math.Clamp(file.Length - _hashedBytes, 0, PieceBytes)];
        while (piece.Length > 0 && file.Read(_hashedBytes, piece) is var read and > 0)
            Hash(piece.AsSpan(0, read));
        return _hash.GetCurrentHash();
    }

    public int Read(long offset, Span<byte> into) => file.Read(offset, into);

    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        OnChanging(offset);
        file.Write(offset, bytes);
        if (offset == _hashedBytes)
            Hash(bytes);
    }

    public void SetLength(long length)
    {
        OnChanging(length);
        file.SetLength(length);
    }

    public IMappedFile Map(int length) => throw new NotSupportedException("Writes through a mapping wouldn't be hashed.");

    /// <summary>Does nothing without a change: ZoneTree syncs each file once more before it closes or deletes it.</summary>
    public void SyncData()
    {
        if (_isSynced)
            return;
        file.SyncData();
        onSynced?.Invoke(Checksum());
        _isSynced = true;
    }

    public void Dispose() => file.Dispose();

    private void Hash(ReadOnlySpan<byte> bytes)
    {
        _hash.Append(bytes);
        _hashedBytes += bytes.Length;
    }

    private void OnChanging(long from)
    {
        _isSynced = false;
        if (from >= _hashedBytes)
            return;
        _hash.Reset();
        _hashedBytes = 0;
    }
}
