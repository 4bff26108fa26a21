using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>A backup that gives the same bytes at each read, or throws. Used by one thread at a time.</summary>
/// <remarks>Its hash is checked once, and its parts are read again later. A copy that is still under way could change them.</remarks>
internal sealed class UnchangedFile(IStorageFile file) : ReadOnlyFile(file.Path)
{
    private const int BlockBytes = 64 * 1024;
    private readonly Dictionary<long, uint> _checksums = [];
    private readonly byte[] _block = new byte[BlockBytes];
    private long? _loaded;

    public override long Length { get; } = file.Length;

    public override int Read(long offset, Span<byte> into)
    {
        int count = (int)Math.Clamp(Length - offset, 0, into.Length);
        for (int done = 0; done < count;)
        {
            (long number, long within) = Math.DivRem(offset + done, BlockBytes);
            ReadOnlySpan<byte> rest = Load(number)[(int)within..];
            int taken = Math.Min(count - done, rest.Length);
            rest[..taken].CopyTo(into[done..]);
            done += taken;
        }

        return count;
    }

    private Span<byte> Load(long number)
    {
        Span<byte> block = _block.AsSpan(0, (int)Math.Min(BlockBytes, Length - (number * BlockBytes)));
        if (_loaded == number)
            return block;
        _loaded = null; // a failure overwrites the block too
        bool isWhole = file.Read(number * BlockBytes, block) == block.Length;
        uint checksum = Crc32C.Of(block);
        if (!isWhole || !(_checksums.TryAdd(number, checksum) || _checksums[number] == checksum))
            throw BackupFormat.Damaged(Path, "it changed while it was read");
        _loaded = number;
        return block;
    }
}
