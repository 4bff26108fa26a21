using System.Buffers;
using System.Collections;
using MessagePack;

namespace ReplicatedState.Serialization;

/// <summary>The fixed encodings of bytes, bits and addresses.</summary>
public static partial class ScalarFormat
{
    /// <summary>Reads a byte string, or null for nil.</summary>
    public static byte[]? ReadBytes(ref MessagePackReader reader) => reader.ReadBytes()?.ToArray();

    /// <summary>Accepts what <see cref="ReadBytes"/> accepts, without a copy. Returns an empty array, or null for nil.</summary>
    public static byte[]? CheckBytes(ref MessagePackReader reader) => reader.ReadBytes() is null ? null : [];

    /// <summary>Writes bytes as a byte string. Reading creates a copy.</summary>
    public static void Write(ref MessagePackWriter writer, ReadOnlyMemory<byte> value) => writer.Write(value.Span);

    /// <summary>Reads bytes.</summary>
    public static ReadOnlyMemory<byte> ReadReadOnlyMemory(ref MessagePackReader reader) => RequiredBytes(ref reader).ToArray();

    /// <summary>Writes bytes as a byte string. Reading creates a copy.</summary>
    public static void Write(ref MessagePackWriter writer, Memory<byte> value) => writer.Write(value.Span);

    /// <summary>Reads bytes.</summary>
    public static Memory<byte> ReadMemory(ref MessagePackReader reader) => RequiredBytes(ref reader).ToArray();

    /// <summary>Writes bits as <c>[count, bytes]</c>. The first bit is the lowest bit of the first byte.</summary>
    public static void Write(ref MessagePackWriter writer, BitArray? value)
    {
        if (value is null)
        {
            writer.WriteNil();
            return;
        }

        writer.WriteArrayHeader(2);
        writer.Write(value.Count);
        writer.Write(ToBytes(value));
    }

    /// <summary>Reads bits, or null for nil.</summary>
    public static BitArray? ReadBitArray(ref MessagePackReader reader)
    {
        if (reader.TryReadNil())
            return null;
        ValueFormat.ReadTupleHeader(ref reader, 2);
        int count = reader.ReadInt32();
        byte[] bytes = RequiredBytes(ref reader).ToArray();
        if (count < 0 || bytes.Length != BytesOf(count) || (count % 8 != 0 && bytes[^1] >> (count % 8) != 0))
            throw new MessagePackSerializationException($"{bytes.Length} bytes don't hold exactly {count} bits");
        return new BitArray(bytes) { Length = count };
    }

    /// <summary>
    /// Writes a URI: <c>[1, text]</c> if it is absolute, <c>[2, text]</c> if it is relative. A Unix file path without a scheme is an
    /// absolute URI on Unix only, so it is written with its scheme.
    /// </summary>
    public static void Write(ref MessagePackWriter writer, Uri? value)
    {
        if (value is null)
        {
            writer.WriteNil();
            return;
        }

        writer.WriteArrayHeader(2);
        writer.Write((byte)(value.IsAbsoluteUri ? UriKind.Absolute : UriKind.Relative));
        string text = TextOf(value);
        if (!IsUnicode(text))
            InexactValues.Note("a Uri with half a surrogate pair, which would be restored as U+FFFD");
        writer.Write(text);
    }

    /// <summary>Reads a URI, or null for nil.</summary>
    public static Uri? ReadUri(ref MessagePackReader reader)
    {
        if (reader.TryReadNil())
            return null;
        ValueFormat.ReadTupleHeader(ref reader, 2);
        var kind = (UriKind)reader.ReadByte();
        string? text = reader.ReadString();
        if (kind is not (UriKind.Absolute or UriKind.Relative) || text is null || (kind == UriKind.Absolute && text.StartsWith('/')))
            throw new MessagePackSerializationException($"'{text}' is no address of the kind {(int)kind}");
        return new Uri(text, kind);
    }

    internal static string TextOf(Uri value) =>
        value.IsAbsoluteUri && value.OriginalString.StartsWith('/') ? value.AbsoluteUri : value.OriginalString;

    internal static byte[] ToBytes(BitArray value)
    {
        var bytes = new byte[BytesOf(value.Count)];
        value.CopyTo(bytes, 0);
        return bytes;
    }

    private static int BytesOf(int bits) => (int)(((long)bits + 7) / 8);
}
