using System.Text.Json;

namespace ReplicatedState.Json;

/// <summary>
/// Writes JSON schemas of the arguments and results of calls, for documents such as OpenAPI. A type that the machine's author declares is
/// written once, as a definition to which the schemas refer. Not thread-safe.
/// </summary>
/// <param name="location">Where the document has the definitions, such as <c>#/components/schemas/</c>.</param>
public sealed class JsonSchemas(string location)
{
    private readonly Dictionary<JsonType, string> _names = [];
    private readonly List<(string Name, JsonType Type, JsonType[] Types)> _definitions = [];

    /// <summary>The names of the document's other definitions. A type with such a name gets a number behind it.</summary>
    public IReadOnlyCollection<string> TakenNames { get; init; } = [];

    /// <summary>Writes the schema of an object with the call's arguments.</summary>
    public void WriteArguments(JsonCall call, Utf8JsonWriter json)
    {
        ArgumentNullException.ThrowIfNull(call);
        ArgumentNullException.ThrowIfNull(json);
        json.WriteStartObject();
        call.Members.WriteSchema(json, this, call.Types);
        json.WriteEndObject();
    }

    /// <summary>Writes the schema of the call's result.</summary>
    public void WriteResult(JsonCall call, Utf8JsonWriter json)
    {
        ArgumentNullException.ThrowIfNull(call);
        ArgumentNullException.ThrowIfNull(json);
        if (call is { IsPaged: false, Result: { } result })
        {
            Write(result, call.Types, json);
            return;
        }

        json.WriteStartObject();
        if (call.Result is { } item)
        {
            json.WriteString("type", "array");
            json.WritePropertyName("items");
            Write(item, call.Types, json);
        }
        else
        {
            json.WriteString("type", "null");
        }

        json.WriteEndObject();
    }

    /// <summary>
    /// Writes the definitions as properties of an object that is already started. Call it after all schemas were written.
    /// </summary>
    public void WriteDefinitions(Utf8JsonWriter json)
    {
        ArgumentNullException.ThrowIfNull(json);
        // A definition can refer to further types, which adds them to the list.
        for (int i = 0; i < _definitions.Count; i++)
        {
            (string name, JsonType type, JsonType[] types) = _definitions[i];
            json.WriteStartObject(name);
            type.WriteSchema(json, this, types);
            json.WriteEndObject();
        }
    }

    internal void Write(JsonTypeUse use, JsonType[] types, Utf8JsonWriter json)
    {
        JsonType type = types[use.Type];
        json.WriteStartObject();
        if (use.IsNullable)
        {
            json.WriteStartArray("anyOf");
            json.WriteStartObject();
        }

        if (type.SchemaName is { } name)
            json.WriteString("$ref", location + NameOf(type, name, types));
        else
            type.WriteSchema(json, this, types);
        if (use.IsNullable)
        {
            json.WriteEndObject();
            json.WriteStartObject();
            json.WriteString("type", "null");
            json.WriteEndObject();
            json.WriteEndArray();
        }

        json.WriteEndObject();
    }

    private string NameOf(JsonType type, string described, JsonType[] types)
    {
        if (_names.TryGetValue(type, out string? known))
            return known;
        string plain = string.Concat(
            described.Select(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' ? letter : '_'));
        string name = plain;
        for (int i = 2; _names.ContainsValue(name) || TakenNames.Contains(name); i++)
            name = $"{plain}_{i}";
        _names.Add(type, name);
        _definitions.Add((name, type, types));
        return name;
    }
}
