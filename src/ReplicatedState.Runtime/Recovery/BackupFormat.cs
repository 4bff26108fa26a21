using System.Buffers.Binary;
using System.Security.Cryptography;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>The bytes of a backup.</summary>
/// <remarks>
/// <code>
/// format 1   preamble, <see cref="BackupHeader"/>, the snapshot files as they are; that of the system group first
/// format 2   preamble, <see cref="BackupSummary"/>, content, SHA-256 of all before
/// content    as format 1, followed by the <see cref="SavedLog"/> of each machine; encrypted as one file if the node is
/// preamble   "RSBACK", format u16, length u32 and CRC32C u32 of the header or summary (little-endian)
/// </code>
/// So a backup is listed and checked for damage without its key. The summary is the context of the encryption, which authenticates it.
/// Plain snapshots without logs are written in format 1, which earlier releases read.
/// </remarks>
internal static class BackupFormat
{
    public const ushort Bare = 1;
    public const ushort WithSummary = 2;
    public const int PreambleBytes = 16;
    private const int HeadBytesMax = 16 * 1024 * 1024;

    private static ReadOnlySpan<byte> Magic => "RSBACK"u8;

    public static bool IsBackup(IStorageFile file)
    {
        Span<byte> start = stackalloc byte[Magic.Length];
        return start[..file.Read(0, start)].SequenceEqual(Magic);
    }

    /// <summary>Puts the preamble before a header or a summary.</summary>
    public static byte[] Frame(ushort format, ReadOnlySpan<byte> head)
    {
        byte[] bytes = new byte[PreambleBytes + head.Length];
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(6), format);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(8), head.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(12), Crc32C.Of(head));
        head.CopyTo(bytes.AsSpan(PreambleBytes));
        return bytes;
    }

    /// <summary>Reads the header or the summary, whichever the file begins with.</summary>
    /// <exception cref="InvalidSnapshotException">It is no backup, one of another format, or damaged.</exception>
    public static (ushort Format, byte[] Head) ReadHead(IStorageFile file)
    {
        if (!IsBackup(file))
            throw new InvalidSnapshotException($"{file.Path} is no backup, or its beginning is damaged.");
        Span<byte> preamble = stackalloc byte[PreambleBytes];
        if (file.Read(0, preamble) < PreambleBytes)
            throw Damaged(file.Path, "its header is incomplete");
        ushort format = BinaryPrimitives.ReadUInt16LittleEndian(preamble[6..]);
        if (format is not (Bare or WithSummary))
            throw new InvalidSnapshotException($"The backup {file.Path} has format {format}, and this release reads up to {WithSummary}.");
        byte[] head = new byte[Math.Min(BinaryPrimitives.ReadUInt32LittleEndian(preamble[8..]), HeadBytesMax)];
        return file.Read(PreambleBytes, head) is var read and > 0
            && read == head.Length && Crc32C.Of(head) == BinaryPrimitives.ReadUInt32LittleEndian(preamble[12..])
            ? (format, head)
            : throw Damaged(file.Path, "the header's checksum doesn't fit");
    }

    /// <summary>Checks every byte of a file of format 2, and returns its content as it is stored.</summary>
    /// <exception cref="InvalidSnapshotException">It is damaged.</exception>
    public static BackupPart CheckContent(IStorageFile file, int summaryBytes)
    {
        (long start, long end) = (PreambleBytes + summaryBytes, Math.Max(0, file.Length - SHA256.HashSizeInBytes));
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (ReadOnlyMemory<byte> piece in new BackupPart(file, 0, end).Pieces())
            hash.AppendData(piece.Span);
        Span<byte> stored = stackalloc byte[SHA256.HashSizeInBytes];
        return stored[..file.Read(end, stored)].SequenceEqual(hash.GetHashAndReset())
            ? new BackupPart(file, start, end - start)
            : throw Damaged(file.Path, "it was changed or cut, and doesn't match its SHA-256");
    }

    public static InvalidSnapshotException Damaged(string path, string why, Exception? cause = null) =>
        new($"The backup {path} is damaged: {why}.", cause);
}
