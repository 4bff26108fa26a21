using System.Numerics;
using System.Runtime.InteropServices;

namespace ReplicatedState;

/// <summary>The step of CRC32C that files, frames and connections share.</summary>
internal static class Castagnoli
{
    /// <summary>Adds bytes to a checksum that isn't inverted yet; it begins with <see cref="uint.MaxValue"/>.</summary>
    public static uint Continue(uint crc, ReadOnlySpan<byte> bytes)
    {
        // The instruction reads little-endian words; a big-endian processor takes the bytes one by one.
        if (BitConverter.IsLittleEndian)
        {
            ReadOnlySpan<ulong> words = MemoryMarshal.Cast<byte, ulong>(bytes);
            foreach (ulong word in words)
                crc = BitOperations.Crc32C(crc, word);
            bytes = bytes[(words.Length * sizeof(ulong))..];
        }

        foreach (byte b in bytes)
            crc = BitOperations.Crc32C(crc, b);
        return crc;
    }
}
