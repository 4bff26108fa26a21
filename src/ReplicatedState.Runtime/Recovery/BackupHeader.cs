using System.Buffers;
using System.Buffers.Binary;
using MessagePack;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>The beginning of a backup.</summary>
/// <param name="Node">The name of the node that saved it.</param>
/// <param name="SavedAtMs">When, in Unix milliseconds.</param>
/// <param name="Encodings">That node's <c>encodings.json</c>, by which a binary that would misread the state is recognised.</param>
/// <param name="Lengths">The sizes of the snapshot files.</param>
/// <remarks>
/// <code>
/// preamble    "RSBACK", format u16, header length u32, CRC32C of the header u32 (little-endian)
/// header      MessagePack values: node, time, encodings, array of lengths
/// snapshot …  the snapshot files as they are, each with its own checksums; that of the system group first
/// </code>
/// </remarks>
internal sealed record BackupHeader(string Node, long SavedAtMs, string Encodings, IReadOnlyList<long> Lengths)
{
    private const ushort Format = 1;
    private const int PreambleBytes = 16;
    private const int BytesMax = 16 * 1024 * 1024;

    private static ReadOnlySpan<byte> Magic => "RSBACK"u8;

    /// <summary>Whether a stream begins like a backup. Leaves it at its beginning.</summary>
    public static bool IsAtStartOf(Stream stream)
    {
        Span<byte> start = stackalloc byte[Magic.Length];
        stream.Position = 0;
        int read = stream.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        stream.Position = 0;
        return start[..read].SequenceEqual(Magic);
    }

    /// <summary>Reads the header, and leaves the stream at the first snapshot.</summary>
    /// <exception cref="InvalidSnapshotException">It is no backup, one of another format, or damaged.</exception>
    public static BackupHeader Read(Stream stream, string path)
    {
        if (!IsAtStartOf(stream))
            throw new InvalidSnapshotException($"{path} is no backup: it wasn't written by 'rsctl snapshot save'.");
        try
        {
            Span<byte> preamble = stackalloc byte[PreambleBytes];
            stream.ReadExactly(preamble);
            if (BinaryPrimitives.ReadUInt16LittleEndian(preamble[6..]) is var format and not Format)
                throw new InvalidSnapshotException($"The backup {path} has format {format}, and this release reads format {Format}.");
            byte[] body = new byte[Math.Min(BinaryPrimitives.ReadUInt32LittleEndian(preamble[8..]), BytesMax)];
            stream.ReadExactly(body);
            if (Crc32C.Of(body) != BinaryPrimitives.ReadUInt32LittleEndian(preamble[12..]))
                throw BackupFile.Damaged(path, "the header's checksum doesn't fit");
            var reader = new MessagePackReader(body);
            (string node, long savedAtMs, string encodings) = (reader.ReadString() ?? "", reader.ReadInt64(), reader.ReadString() ?? "");
            long[] lengths = new long[reader.ReadArrayHeader()];
            for (int i = 0; i < lengths.Length; i++)
                lengths[i] = reader.ReadInt64();
            return new BackupHeader(node, savedAtMs, encodings, lengths);
        }
        catch (Exception error) when (error is EndOfStreamException or MessagePackSerializationException)
        {
            throw BackupFile.Damaged(path, "its header is incomplete", error);
        }
    }

    public byte[] Encode()
    {
        var body = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(body);
        writer.Write(Node);
        writer.Write(SavedAtMs);
        writer.Write(Encodings);
        writer.WriteArrayHeader(Lengths.Count);
        foreach (long length in Lengths)
            writer.Write(length);
        writer.Flush();

        byte[] bytes = new byte[PreambleBytes + body.WrittenCount];
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(6), Format);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(8), body.WrittenCount);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(12), Crc32C.Of(body.WrittenSpan));
        body.WrittenSpan.CopyTo(bytes.AsSpan(PreambleBytes));
        return bytes;
    }
}
