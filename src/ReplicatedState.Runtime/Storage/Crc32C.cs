namespace ReplicatedState.Runtime.Storage;

/// <summary>
/// CRC32C (Castagnoli), the checksum of everything that is stored. Current processors compute it with one instruction for eight bytes.
/// </summary>
public static class Crc32C
{
    /// <summary>The checksum of some bytes.</summary>
    public static uint Of(ReadOnlySpan<byte> bytes) => ~Continue(uint.MaxValue, bytes);

    /// <summary>The checksum of two runs of bytes as if they were one.</summary>
    public static uint Of(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second) => ~Continue(Continue(uint.MaxValue, first), second);

    /// <inheritdoc cref="Castagnoli.Continue"/>
    internal static uint Continue(uint crc, ReadOnlySpan<byte> bytes) => Castagnoli.Continue(crc, bytes);
}
