using System.Text.Json;
using MessagePack;
using ReplicatedState.Serialization;

namespace ReplicatedState.Json;

/// <summary>
/// A union, or a type with [Union]. JSON contains the object of the case, with the name of the case as an additional property:
/// <c>{"$type": "Circle", "radius": 2}</c>. If two cases have the same name, the number of the case is written instead. Input may always
/// use the number.
/// </summary>
internal sealed class UnionType(string name, (int Number, string Name, JsonTypeUse Use)[] cases) : JsonType
{
    private const string Discriminator = "$type";
    private const string Content = "$value";
    private readonly string[] _labels = [.. cases.Select(one => LabelOf(one, cases))];

    internal override string Expected => field ??= $"an object, {name}, with \"{Discriminator}\", one of "
        + string.Join(", ", _labels.Select((label, i) => label[0] == '"' ? $"\"{cases[i].Name}\"" : label));

    internal override string SchemaName => name;

    internal override void WriteSchema(Utf8JsonWriter json, JsonSchemas schemas, JsonType[] types)
    {
        json.WriteString("description", Expected);
        json.WriteStartArray("anyOf");
        for (int i = 0; i < cases.Length; i++)
            WriteCase(json, schemas, types, cases[i].Use, _labels[i]);
        json.WriteEndArray();
    }

    internal override void Encode(JsonElement json, ref MessagePackWriter writer, JsonScope scope)
    {
        if (json.ValueKind != JsonValueKind.Object)
            throw scope.Mismatch(Expected, json);
        if (!JsonText.TryFind(json, Discriminator, out JsonElement label))
            throw scope.Refusal($"has no \"{Discriminator}\", and must be {Expected}");
        (int number, JsonTypeUse use) = Find(label)
            ?? throw scope.Refusal($"has the \"{Discriminator}\" {JsonScope.Describe(label)}, and must be {Expected}");
        writer.WriteArrayHeader(2);
        writer.Write(number);
        if (IsInline(scope[use]) is { } members)
            members.Encode(json, ref writer, scope, besides: Discriminator);
        else
            EncodeContent(json, use, ref writer, scope);
    }

    internal override void Decode(ref MessagePackReader reader, Utf8JsonWriter json, JsonScope scope)
    {
        if (reader.TryReadNil() || ValueFormat.TryReadEmptyUnion(ref reader))
        {
            json.WriteNullValue();
            return;
        }

        ValueFormat.ReadTupleHeader(ref reader, 2);
        int number = reader.ReadInt32();
        int index = Array.FindIndex(cases, one => one.Number == number);
        if (index < 0)
            throw ValueFormat.UnknownCase(number, name);
        JsonScope.Begin(json, isArray: false);
        json.WritePropertyName(Discriminator);
        json.WriteRawValue(_labels[index], skipInputValidation: true);
        if (IsInline(scope[cases[index].Use]) is { } members)
        {
            members.DecodeMembers(ref reader, json, scope);
        }
        else
        {
            json.WritePropertyName(Content);
            scope.Decode(cases[index].Use, ref reader, json);
        }

        json.WriteEndObject();
    }

    /// <summary>
    /// Returns the object type of a case to which the discriminator can be added. Null for other cases, such as one with a user-defined
    /// formatter.
    /// </summary>
    private static ObjectType? IsInline(JsonType type) => type is ObjectType members && !members.Has(Discriminator) ? members : null;

    private static void WriteCase(Utf8JsonWriter json, JsonSchemas schemas, JsonType[] types, JsonTypeUse use, string label)
    {
        bool isInline = IsInline(types[use.Type]) is not null;
        json.WriteStartObject();
        json.WriteString("type", "object");
        if (isInline)
        {
            json.WriteStartArray("allOf");
            schemas.Write(use with { IsNullable = false }, types, json);
            json.WriteEndArray();
        }

        json.WriteStartObject("properties");
        json.WritePropertyName(Discriminator);
        json.WriteRawValue($$"""{"type":"{{(label[0] == '"' ? "string" : "integer")}}","enum":[{{label}}]}""");
        if (!isInline)
        {
            json.WritePropertyName(Content);
            schemas.Write(use, types, json);
        }

        json.WriteEndObject();
        json.WriteStartArray("required");
        json.WriteStringValue(Discriminator);
        if (!isInline)
            json.WriteStringValue(Content);
        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static void EncodeContent(JsonElement json, JsonTypeUse use, ref MessagePackWriter writer, JsonScope scope)
    {
        if (json.GetPropertyCount() != 2 || !JsonText.TryFind(json, Content, out JsonElement content))
            throw scope.Mismatch($"an object of \"{Discriminator}\" and \"{Content}\" alone", json);
        scope.Encode(Content, use, content, ref writer);
    }

    /// <summary>Returns the name of a case as JSON, or its number if another case has the same name.</summary>
    private static string LabelOf((int Number, string Name, JsonTypeUse Use) one, (int Number, string Name, JsonTypeUse Use)[] all) =>
        all.Count(other => string.Equals(other.Name, one.Name, StringComparison.OrdinalIgnoreCase)) == 1
            ? $"\"{JsonEncodedText.Encode(one.Name)}\""
            : one.Number.ToString(System.Globalization.CultureInfo.InvariantCulture);

    private (int Number, JsonTypeUse Use)? Find(JsonElement label)
    {
        int number = 0;
        string? text = null;
        if (label.ValueKind == JsonValueKind.Number
            ? !label.TryGetInt32(out number)
            : label.ValueKind != JsonValueKind.String || !JsonText.TryRead(label, out text))
            return null;
        (int Number, string Name, JsonTypeUse Use)[] found = [.. cases.Where(one =>
            text is null ? one.Number == number : string.Equals(one.Name, text, StringComparison.OrdinalIgnoreCase))];
        return found.Length == 1 ? (found[0].Number, found[0].Use) : null;
    }
}
