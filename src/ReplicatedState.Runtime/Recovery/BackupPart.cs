using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>One snapshot within a backup, as a read-only file. Used by one thread at a time.</summary>
internal sealed class BackupPart(Stream backup, string path, long start, long size) : IStorageFile
{
    public string Path => path;

    public long Length => size;

    public int Read(long offset, Span<byte> into)
    {
        int count = (int)Math.Clamp(size - offset, 0, into.Length);
        backup.Position = start + offset;
        return backup.ReadAtLeast(into[..count], count, throwOnEndOfStream: false);
    }

    public void Write(long offset, ReadOnlySpan<byte> bytes) => throw ReadOnly();

    public void SetLength(long length) => throw ReadOnly();

    public IMappedFile Map(int length) => throw ReadOnly();

    public void SyncData() => throw ReadOnly();

    public void Dispose()
    {
        // The other parts share the stream, which its owner closes.
    }

    private static NotSupportedException ReadOnly() => new("A backup is only read.");
}
