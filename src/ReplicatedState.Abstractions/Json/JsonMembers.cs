using System.Buffers;
using System.Text.Json;
using MessagePack;

namespace ReplicatedState.Json;

/// <summary>
/// The members of an object, or the parameters of a call. Matches them with the properties in JSON, and supplies the missing ones.
/// </summary>
internal sealed class JsonMembers
{
    private readonly JsonMember[] _members;
    private readonly Dictionary<string, int> _exactly = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _anyCase = new(StringComparer.OrdinalIgnoreCase);
    private readonly int[] _first;
    private readonly string _kind;

    /// <summary>Creates the table. <paramref name="kind"/> describes a member in error messages, such as "a member of Transfer".</summary>
    public JsonMembers(JsonMember[] members, string kind)
    {
        _kind = kind;

        // Names that differ only in case keep their C# form, and are matched case-sensitively.
        HashSet<string> ambiguous = members
            .Where(static member => !member.IsHole)
            .GroupBy(static member => member.Name, StringComparer.OrdinalIgnoreCase)
            .Where(static group => group.DistinctBy(static member => member.Key).Skip(1).Any())
            .Select(static group => group.Key)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        _members = [.. members.Select(member =>
            ambiguous.Contains(member.Name)
                ? new JsonMember(member.Key, member.Use, member.Default, member.MayBeLeftOut) { Name = member.Key }
                : member)];
        _first = [.. _members.Select((member, i) =>
            member.IsHole ? i : Array.FindIndex(_members, other => !other.IsHole && other.Key == member.Key))];
        for (int i = 0; i < _members.Length; i++)
        {
            JsonMember member = _members[i];
            if (member.IsHole || IsRepeated(i))
                continue;
            _exactly.Add(member.Name, i);
            if (!ambiguous.Contains(member.Name))
                _anyCase.Add(member.Name, i);
        }
    }

    public int Count => _members.Length;

    public JsonMember this[int index] => _members[index];

    public IReadOnlyList<JsonMember> All => _members;

    /// <summary>
    /// Whether a member repeats an earlier one. An overriding property is encoded in both places, but occurs once in JSON.
    /// </summary>
    public bool IsRepeated(int index) => _first[index] != index;

    /// <summary>Whether any member has one of the names in JSON.</summary>
    public bool Has(params ReadOnlySpan<string> names)
    {
        foreach (string name in names)
        {
            if (_exactly.ContainsKey(name))
                return true;
        }

        return false;
    }

    /// <summary>Returns the JSON value for each member; an undefined element for a missing one.</summary>
    /// <param name="json">An object, or an undefined element for an empty one.</param>
    /// <param name="scope">The current conversion.</param>
    /// <param name="besides">The name of one additional property that is no member; null for none.</param>
    public JsonElement[] Match(JsonElement json, JsonScope scope, string? besides = null)
    {
        var given = new JsonElement[_members.Length];
        if (json.ValueKind == JsonValueKind.Undefined)
            return given;
        bool hasOther = false;
        foreach (JsonProperty property in json.EnumerateObject())
        {
            if (!JsonText.TryReadName(property, out string? name))
                throw scope.Refusal("has a name that is no Unicode");
            if (name == besides && !hasOther)
            {
                hasOther = true;
                continue;
            }

            if (!_exactly.TryGetValue(name, out int index) && !_anyCase.TryGetValue(name, out index))
                throw scope.Refusal(
                    name == besides ? $"has '{name}' twice" : $"has '{JsonPath.Shorten(name)}', which is not {_kind}{Nearest(name)}");
            if (given[index].ValueKind != JsonValueKind.Undefined)
                throw scope.Refusal($"has '{_members[index].Name}' twice");
            given[index] = property.Value;
        }

        for (int i = 0; i < given.Length; i++)
            given[i] = given[_first[i]];
        return given;
    }

    /// <summary>Returns the length of the encoded array. Omissible members after the last given one are left out.</summary>
    public int CountOf(JsonElement[] given)
    {
        int count = _members.Length;
        while (count > 0 && IsLeftOut(given, count - 1))
            count--;
        return count;
    }

    /// <summary>Whether a member is missing in JSON and may be omitted from the encoding.</summary>
    public bool IsLeftOut(JsonElement[] given, int index) =>
        given[index].ValueKind == JsonValueKind.Undefined && _members[index].MayBeLeftOut;

    /// <summary>Whether a member may be omitted from the encoding, and has its default.</summary>
    public bool IsOmissibleDefault(JsonElement[] given, int index, JsonScope scope)
    {
        if (_members[index] is not { MayBeLeftOut: true, Default: { } writeDefault })
            return false;
        ArrayBufferWriter<byte> actual = new(), usual = new();
        var writer = new MessagePackWriter(actual);
        Encode(index, given, ref writer, scope);
        writer.Flush();
        writer = new MessagePackWriter(usual);
        writeDefault(ref writer);
        writer.Flush();
        return actual.WrittenSpan.SequenceEqual(usual.WrittenSpan);
    }

    /// <summary>Writes one member: the given value, or its default.</summary>
    public void Encode(int index, JsonElement[] given, ref MessagePackWriter writer, JsonScope scope)
    {
        JsonMember member = _members[index];
        if (member.IsHole)
            writer.WriteNil();
        else if (given[index].ValueKind != JsonValueKind.Undefined)
            scope.Encode(member.Name, member.Use, given[index], ref writer);
        else if (member.Default is { } write)
            write(ref writer);
        else if (member.MayBeLeftOut)
            throw scope.Refusal($"lacks '{member.Name}', which can't be left out because other members follow it");
        else if (scope.MayBeLacking(member.Use))
            writer.WriteNil();
        else
            throw scope.Refusal($"lacks '{member.Name}', {scope[member.Use].Expected}");
    }

    /// <summary>Writes the schema of an object with the members.</summary>
    public void WriteSchema(Utf8JsonWriter json, JsonSchemas schemas, JsonType[] types)
    {
        json.WriteString("type", "object");
        JsonMember[] shown = [.. _members.Where((member, i) => !member.IsHole && !IsRepeated(i))];
        json.WriteStartObject("properties");
        foreach (JsonMember member in shown)
        {
            json.WritePropertyName(member.Name);
            schemas.Write(member.Use, types, json);
        }

        json.WriteEndObject();
        json.WriteStartArray("required");
        foreach (JsonMember member in shown)
        {
            if (member.Default is null && !member.MayBeLeftOut && !member.Use.IsNullable && !types[member.Use.Type].MayBeLacking)
                json.WriteStringValue(member.Name);
        }

        json.WriteEndArray();
    }

    private string Nearest(string name) => NearestName.Of(name, _exactly.Keys) is { } nearest ? $" (did you mean '{nearest}'?)" : "";
}
