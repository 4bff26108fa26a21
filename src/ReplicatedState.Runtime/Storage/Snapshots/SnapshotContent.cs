using System.Buffers;
using System.Buffers.Binary;
using ReplicatedState.Runtime.Memory;

namespace ReplicatedState.Runtime.Storage;

/// <summary>
/// The content of a snapshot file as a sequence of bytes. Only the part that is being read is in memory, so a state is restored without
/// being held twice.
/// </summary>
/// <remarks>
/// A segment of the sequence is a chunk of the file. It is read and checked at its first use, and released when a few others have been read
/// after it. Using it again reads it again. Used by one thread at a time.
/// </remarks>
public sealed class SnapshotContent : IDisposable
{
    /// <summary>More than one, so that a value that crosses a border doesn't make a reader load both chunks again and again.</summary>
    private const int ChunksKept = 4;

    private readonly IStorageFile _file;
    private readonly Queue<Chunk> _loaded = new(ChunksKept);

    internal SnapshotContent(IStorageFile file)
    {
        _file = file;
        try
        {
            Bytes = FindChunks();
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>
    /// The content. Using it throws <see cref="InvalidSnapshotException"/> if the file is damaged. It must not be used after
    /// <see cref="Dispose"/>.
    /// </summary>
    public ReadOnlySequence<byte> Bytes { get; }

    /// <summary>The bytes of the content that are in memory now.</summary>
    internal long BytesInMemory => _loaded.Sum(static chunk => (long)chunk.Memory.Length);

    /// <summary>Closes the file.</summary>
    public void Dispose() => _file.Dispose();

    private ReadOnlySequence<byte> FindChunks()
    {
        Span<byte> preamble = stackalloc byte[SnapshotFileFormat.PreambleBytes];
        ReadExactly(0, preamble);
        long position = SnapshotFileFormat.PreambleBytes + BinaryPrimitives.ReadUInt32LittleEndian(preamble[8..]);
        long end = _file.Length - SnapshotFileFormat.FooterBytes;
        SequencePiece? first = null, last = null;
        Span<byte> header = stackalloc byte[SnapshotFileFormat.ChunkHeaderBytes];
        while (position < end)
        {
            ReadExactly(position, header);
            uint length = BinaryPrimitives.ReadUInt32LittleEndian(header);
            if (length is 0 or > SnapshotFileFormat.ChunkBytesMax || position + header.Length + length > end)
                throw SnapshotFile.Damaged(_file.Path, position, $"a chunk claims {length} bytes");
            var chunk = new Chunk(this, position + header.Length, (int)length, BinaryPrimitives.ReadUInt32LittleEndian(header[4..]));
            last = last is null ? first = new SequencePiece(chunk.Memory) : last.Append(chunk.Memory);
            position += header.Length + length;
        }

        return first is null ? ReadOnlySequence<byte>.Empty : new ReadOnlySequence<byte>(first, 0, last!, last!.Memory.Length);
    }

    private void ReadExactly(long position, Span<byte> into)
    {
        if (_file.Read(position, into) != into.Length)
            throw SnapshotFile.Damaged(_file.Path, position, "the file ends early");
    }

    private byte[] Load(Chunk chunk, long position, int length, uint checksum)
    {
        byte[] bytes = new byte[length];
        ReadExactly(position, bytes);
        if (Crc32C.Of(bytes) != checksum)
            throw SnapshotFile.Damaged(_file.Path, position, "a chunk's checksum doesn't fit");
        if (_loaded.Count == ChunksKept)
            _loaded.Dequeue().Forget();
        _loaded.Enqueue(chunk);
        return bytes;
    }

    private sealed class Chunk(SnapshotContent content, long position, int length, uint checksum) : MemoryManager<byte>
    {
        private byte[]? _bytes;

        // The base class would load the bytes to find out how many there are.
        public override Memory<byte> Memory => CreateMemory(length);

        /// <summary>
        /// Releases the bytes. A reader that still uses them keeps them, because they are never reused for another chunk.
        /// </summary>
        public void Forget() => _bytes = null;

        public override Span<byte> GetSpan() => _bytes ??= content.Load(this, position, length, checksum);

        public override MemoryHandle Pin(int elementIndex = 0) => GetSpan().ToArray().AsMemory(elementIndex).Pin();

        public override void Unpin()
        {
            // The pinned bytes are a copy with a handle of its own.
        }

        protected override void Dispose(bool disposing) => Forget();
    }
}
