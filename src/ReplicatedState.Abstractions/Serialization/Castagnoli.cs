using System.Numerics;
using System.Runtime.InteropServices;

namespace ReplicatedState;

/// <summary>The step of CRC32C that files, frames and connections share.</summary>
internal static class Castagnoli
{
    private const int StripeWords = 32;
    private const int StripeBytes = StripeWords * sizeof(ulong);

    /// <summary>For each byte of a checksum and each of its values: what a stripe of zeros turns it into.</summary>
    private static readonly uint[] AfterStripe = [.. Enumerable.Range(0, 4 * 256).Select(static at =>
        Enumerable.Repeat(0UL, StripeWords).Aggregate((uint)(at % 256) << (at / 256 * 8), BitOperations.Crc32C))];

    /// <summary>Adds bytes to a checksum that isn't inverted yet; it begins with <see cref="uint.MaxValue"/>.</summary>
    public static uint Continue(uint crc, ReadOnlySpan<byte> bytes)
    {
        // The instruction reads little-endian words; a big-endian processor takes the bytes one by one.
        if (BitConverter.IsLittleEndian)
        {
            for (; bytes.Length >= 3 * StripeBytes; bytes = bytes[(3 * StripeBytes)..])
                crc = AddStripes(crc, MemoryMarshal.Cast<byte, ulong>(bytes[..(3 * StripeBytes)]));
            ReadOnlySpan<ulong> words = MemoryMarshal.Cast<byte, ulong>(bytes);
            foreach (ulong word in words)
                crc = BitOperations.Crc32C(crc, word);
            bytes = bytes[(words.Length * sizeof(ulong))..];
        }

        foreach (byte b in bytes)
            crc = BitOperations.Crc32C(crc, b);
        return crc;
    }

    /// <summary>The processor works on three checksums in the time of one. A CRC is linear, so they can be joined afterwards.</summary>
    private static uint AddStripes(uint first, ReadOnlySpan<ulong> words)
    {
        uint second = 0, third = 0;
        for (int i = 0; i < StripeWords; i++)
        {
            first = BitOperations.Crc32C(first, words[i]);
            second = BitOperations.Crc32C(second, words[StripeWords + i]);
            third = BitOperations.Crc32C(third, words[(2 * StripeWords) + i]);
        }

        return SkipStripe(SkipStripe(first) ^ second) ^ third;
    }

    private static uint SkipStripe(uint crc) => AfterStripe[(byte)crc] ^ AfterStripe[256 + (byte)(crc >> 8)]
        ^ AfterStripe[512 + (byte)(crc >> 16)] ^ AfterStripe[768 + (crc >> 24)];
}
