using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using MessagePack;
using ReplicatedState.Serialization;

namespace ReplicatedState.Runtime.Administration;

/// <summary>Shows encoded values without their types. MessagePack's own converter needs resolvers, which native programs lack.</summary>
internal static class ValueText
{
    private const int DepthMax = 32;

    /// <summary>Reads values, and appends them with commas between them.</summary>
    public static void AppendItems(ref MessagePackReader reader, int count, StringBuilder text, int depth = 0)
    {
        for (int i = 0; i < count; i++)
            Append(ref reader, text.Append(i > 0 ? ", " : ""), depth);
    }

    private static void Append(ref MessagePackReader reader, StringBuilder text, int depth)
    {
        if (depth > DepthMax)
        {
            ValueFormat.Skip(ref reader);
            text.Append('…');
        }
        else if (reader.NextMessagePackType == MessagePackType.Array)
        {
            AppendItems(ref reader, reader.ReadArrayHeader(), text.Append('['), depth + 1);
            text.Append(']');
        }
        else if (reader.NextMessagePackType == MessagePackType.Map)
        {
            text.Append('{');
            for (int i = 0, count = reader.ReadMapHeader(); i < count; i++)
            {
                Append(ref reader, text.Append(i > 0 ? ", " : ""), depth + 1);
                Append(ref reader, text.Append(": "), depth + 1);
            }

            text.Append('}');
        }
        else
        {
            text.Append(reader.TryReadNil() ? "null" : ReadScalar(ref reader));
        }
    }

    private static string ReadScalar(ref MessagePackReader reader) => reader.NextMessagePackType switch
    {
        MessagePackType.Boolean => reader.ReadBoolean() ? "true" : "false",
        MessagePackType.Integer when reader.NextCode == MessagePackCode.UInt64 =>
            reader.ReadUInt64().ToString(CultureInfo.InvariantCulture),
        MessagePackType.Integer => reader.ReadInt64().ToString(CultureInfo.InvariantCulture),
        MessagePackType.Float => reader.ReadDouble().ToString(CultureInfo.InvariantCulture),
        MessagePackType.String => $"\"{JavaScriptEncoder.UnsafeRelaxedJsonEscaping.Encode(reader.ReadString()!)}\"",
        MessagePackType.Binary => $"0x{Convert.ToHexStringLower(reader.ReadBytes()!.Value.ToArray())}",
        _ => $"0x{Convert.ToHexStringLower(reader.ReadExtensionFormat().Data.ToArray())}",
    };
}
