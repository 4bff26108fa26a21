using System.Buffers;
using System.Text;
using MessagePack;

namespace ReplicatedState.Serialization;

/// <summary>The fixed encoding of text.</summary>
public static partial class ScalarFormat
{
    private const int ShortTextMax = 4096;

    /// <summary>
    /// Writes text as a string. Text with an unpaired surrogate is not valid Unicode, and is written as a byte string of its UTF-16 code
    /// units, little-endian. UTF-8 would replace the surrogate, and a restored replica would differ from the others.
    /// </summary>
    public static void Write(ref MessagePackWriter writer, string? value)
    {
        if (value is not null && !IsUnicode(value))
            WriteUnits(ref writer, value);
        else if (value is { Length: > ShortTextMax })
            WriteLong(ref writer, value);
        else
            writer.Write(value);
    }

    /// <summary>Reads text, or null for nil.</summary>
    public static string? ReadString(ref MessagePackReader reader)
    {
        if (reader.NextMessagePackType != MessagePackType.Binary)
            return reader.ReadString();
        byte[] bytes = RequiredBytes(ref reader).ToArray();
        string value = string.Create(bytes.Length / sizeof(char), bytes, static (units, bytes) =>
        {
            for (int i = 0; i < units.Length; i++)
                units[i] = (char)(bytes[2 * i] | (bytes[(2 * i) + 1] << 8));
        });
        if (bytes.Length % sizeof(char) != 0 || IsUnicode(value))
            throw new MessagePackSerializationException($"{bytes.Length} bytes stand where text is required");
        return value;
    }

    /// <summary>Accepts what <see cref="ReadString"/> accepts, without decoding UTF-8. Returns any text, or null for nil.</summary>
    public static string? CheckString(ref MessagePackReader reader)
    {
        if (reader.NextMessagePackType != MessagePackType.String)
            return ReadString(ref reader);
        reader.ReadStringSequence();
        return "";
    }

    /// <summary>Counts the bytes first. MessagePack would ask for three for each character, and triple the buffer.</summary>
    private static void WriteLong(ref MessagePackWriter writer, string value)
    {
        int length = Encoding.UTF8.GetByteCount(value);
        writer.WriteStringHeader(length);
        writer.Advance(Encoding.UTF8.GetBytes(value, writer.GetSpan(length)));
    }

    private static void WriteUnits(ref MessagePackWriter writer, string value)
    {
        writer.WriteBinHeader(checked(value.Length * sizeof(char)));
        foreach (char unit in value)
        {
            Span<byte> bytes = writer.GetSpan(sizeof(char));
            bytes[0] = (byte)unit;
            bytes[1] = (byte)(unit >> 8);
            writer.Advance(sizeof(char));
        }
    }

    private static bool IsUnicode(string value)
    {
        ReadOnlySpan<char> rest = value;
        while (rest.IndexOfAnyInRange('\uD800', '\uDFFF') is var at and >= 0)
        {
            if (at + 1 >= rest.Length || !char.IsSurrogatePair(rest[at], rest[at + 1]))
                return false;
            rest = rest[(at + 2)..];
        }

        return true;
    }
}
