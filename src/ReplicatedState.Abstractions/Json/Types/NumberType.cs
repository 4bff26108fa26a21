using System.Globalization;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Text.Json;
using MessagePack;
using ReplicatedState.Pages;

namespace ReplicatedState.Json;

/// <summary>
/// A numeric type. It is written as a JSON number with all its digits. Wide types also accept text, which JSON libraries that are limited
/// to 53 bits send.
/// </summary>
internal sealed class NumberType<T>(
    string expected,
    NumberStyles style,
    bool takesText,
    ItemReader<T> read,
    ValueWriter<T> write,
    Func<T, string>? format = null,
    Func<string, T, bool>? isExact = null) : ScalarType
    where T : struct, INumberBase<T>
{
    /// <summary>The maximum number of characters in the input. It is limited because parsing time grows faster than the length.</summary>
    private const int LengthMax = 20_000;

    internal override string Expected => expected;

    internal override void WriteSchema(Utf8JsonWriter json, JsonSchemas schemas, JsonType[] types)
    {
        json.WriteString("type", (style & NumberStyles.AllowDecimalPoint) == 0 ? "integer" : "number");

        // Without a format, generators of clients choose int and double.
        string? width = default(T) switch
        {
            uint or long => "int64",
            ulong => "uint64",
            decimal => "decimal",
            float => "float",
            double => "double",
            _ => null,
        };
        if (width is not null)
            json.WriteString("format", width);
        json.WriteString("description", expected);
    }

    internal override void Encode(JsonElement json, ref MessagePackWriter writer, JsonScope scope)
    {
        bool isRead = json.ValueKind switch
        {
            JsonValueKind.Number => TryEncodeNumber(json, ref writer),
            JsonValueKind.String =>
                JsonText.TryRead(json, out string? text) && (takesText ? TryEncode(text, ref writer) : TryEncodeSpecial(text, ref writer)),
            _ => false,
        };
        if (!isRead)
            throw scope.Mismatch(expected, json);
    }

    public override bool TryEncode(string text, ref MessagePackWriter writer) =>
        (text.Length <= LengthMax
            && T.TryParse(text, style, CultureInfo.InvariantCulture, out T value)
            && T.IsFinite(value)
            && (isExact?.Invoke(text, value) ?? true)
            && Write(ref writer, value))
        || TryEncodeSpecial(text, ref writer);

    internal override void Decode(ref MessagePackReader reader, Utf8JsonWriter json, JsonScope scope)
    {
        T value = read(ref reader);
        Span<byte> digits = stackalloc byte[48];
        if (!T.IsFinite(value))
            json.WriteStringValue(Format(value));
        else if (format is null && value.TryFormat(digits, out int length, default, CultureInfo.InvariantCulture))
            json.WriteRawValue(digits[..length], skipInputValidation: true);
        else
            json.WriteRawValue(Format(value), skipInputValidation: true);
    }

    public override string DecodeText(ref MessagePackReader reader) => Format(read(ref reader));

    private string Format(T value) => format?.Invoke(value) ?? value.ToString(null, CultureInfo.InvariantCulture);

    private bool TryEncodeNumber(JsonElement json, ref MessagePackWriter writer)
    {
        ReadOnlySpan<byte> number = JsonMarshal.GetRawUtf8Value(json);
        return number.Length <= LengthMax && T.TryParse(number, style, CultureInfo.InvariantCulture, out T value) && T.IsFinite(value)
            && (isExact?.Invoke(json.GetRawText(), value) ?? true) && Write(ref writer, value);
    }

    /// <summary>Writes a value that JSON numbers can't express: NaN or an infinity.</summary>
    private bool TryEncodeSpecial(string text, ref MessagePackWriter writer) =>
        text is "NaN" or "Infinity" or "-Infinity"
        && T.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out T value)
        && Write(ref writer, value);

    private bool Write(ref MessagePackWriter writer, T value)
    {
        write(ref writer, value);
        return true;
    }
}
