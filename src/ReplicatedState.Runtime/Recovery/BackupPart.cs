using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>A range of bytes within a backup.</summary>
internal sealed class BackupPart(IStorageFile whole, long start, long size) : ReadOnlyFile(whole.Path)
{
    public override long Length => size;

    public override int Read(long offset, Span<byte> into) =>
        whole.Read(start + offset, into[..(int)Math.Clamp(size - offset, 0, into.Length)]);
}
