using System.Buffers.Binary;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.PostgreSql;

/// <summary>The checksum of a row. PostgreSQL's own checksums are optional, and don't show a row that was edited.</summary>
internal static class RowChecksum
{
    public static int Of(ReadOnlySpan<ulong> numbers, ReadOnlySpan<byte> bytes)
    {
        Span<byte> encoded = stackalloc byte[numbers.Length * sizeof(ulong)];
        for (int i = 0; i < numbers.Length; i++)
            BinaryPrimitives.WriteUInt64LittleEndian(encoded[(i * sizeof(ulong))..], numbers[i]);
        return (int)Crc32C.Of(encoded, bytes);
    }
}
