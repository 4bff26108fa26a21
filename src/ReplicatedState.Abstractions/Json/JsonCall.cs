using System.Buffers;
using System.Text.Json;
using MessagePack;
using ReplicatedState.Serialization;

namespace ReplicatedState.Json;

/// <summary>One command or query of a machine, for calls in JSON. Immutable and thread-safe.</summary>
public sealed class JsonCall
{
    private readonly JsonType[] _types;
    private readonly JsonMembers _parameters;
    private readonly JsonTypeUse? _result;
    private readonly uint _id;
    private readonly string _described;

    private JsonCall(JsonType[] types, string name, uint id, JsonTypeUse? result, JsonMember[] parameters, bool isCommand)
    {
        _types = types;
        _id = id;
        _described = $"the {(isCommand ? "command" : "query")} '{name}'";
        _parameters = new JsonMembers(parameters, $"a parameter of {_described}");
        Name = name;
        IsCommand = isCommand;
        _result = result;
    }

    /// <summary>The name that identifies the call.</summary>
    public string Name { get; }

    /// <summary>Whether the call is a command, which changes the state.</summary>
    public bool IsCommand { get; }

    /// <summary>Whether the call is a paged query. Its result is an array, which <see cref="WriteItems"/> writes.</summary>
    public bool IsPaged { get; private init; }

    /// <summary>Whether this query answers requests that name no query.</summary>
    public bool IsDefault { get; private init; }

    /// <summary>The consistency of a query if the caller specifies none. Not used for commands.</summary>
    public ReadConsistency DefaultConsistency { get; private init; }

    /// <summary>The parameters, without the context that a command may take.</summary>
    public IReadOnlyList<JsonMember> Parameters => _parameters.All;

    /// <summary>Creates the description of a command.</summary>
    /// <param name="types">The table of the machine's types.</param>
    /// <param name="name">The name that identifies the command.</param>
    /// <param name="id">The id on the wire.</param>
    /// <param name="result">The type of the result; null for void.</param>
    /// <param name="parameters">The parameters in order.</param>
    public static JsonCall Command(JsonType[] types, string name, uint id, JsonTypeUse? result, params JsonMember[] parameters) =>
        new(types, name, id, result, parameters, isCommand: true);

    /// <summary>Creates the description of a query.</summary>
    /// <param name="types">The table of the machine's types.</param>
    /// <param name="name">The name that identifies the query.</param>
    /// <param name="id">The id on the wire.</param>
    /// <param name="consistency">The consistency if the caller specifies none.</param>
    /// <param name="isPaged">Whether the result is returned in pages.</param>
    /// <param name="isDefault">Whether this query answers requests that name no query.</param>
    /// <param name="result">The type of the result, or of an item of a paged result; null for void.</param>
    /// <param name="parameters">The parameters in order.</param>
    public static JsonCall Query(
        JsonType[] types,
        string name,
        uint id,
        ReadConsistency consistency,
        bool isPaged,
        bool isDefault,
        JsonTypeUse? result,
        params JsonMember[] parameters) =>
        new(types, name, id, result, parameters, isCommand: false)
        {
            DefaultConsistency = consistency,
            IsPaged = isPaged,
            IsDefault = isDefault
        };

    /// <summary>Writes the call in the encoding of the typed client.</summary>
    /// <param name="payload">An object of the parameters by name, case-insensitive. Undefined or null stands for an empty object.</param>
    /// <param name="into">Receives the bytes. Discard them after an exception.</param>
    /// <exception cref="InvalidCommandException">
    /// The payload doesn't match the parameters. The message contains the JSON path, the expected value and the actual one.
    /// </exception>
    public void Write(JsonElement payload, IBufferWriter<byte> into)
    {
        var scope = new JsonScope(_types, _described);
        if (payload.ValueKind is not (JsonValueKind.Object or JsonValueKind.Undefined or JsonValueKind.Null))
            throw scope.Mismatch("an object of parameters by their names", payload);
        JsonElement[] given = _parameters.Match(payload.ValueKind == JsonValueKind.Object ? payload : default, scope);
        int count = _parameters.CountOf(given);
        // As the typed client does, so that the call is accepted before the version of such an argument is in effect.
        while (count > 0 && _parameters.IsOmissibleDefault(given, count - 1, scope))
            count--;
        var writer = new MessagePackWriter(into);
        CallFormat.WriteHeader(ref writer, _id, count);
        for (int i = 0; i < count; i++)
            _parameters.Encode(i, given, ref writer, scope);
        writer.Flush();
    }

    /// <summary>The table of the machine's types.</summary>
    internal JsonType[] Types => _types;

    /// <summary>The parameters, as members of the payload.</summary>
    internal JsonMembers Members => _parameters;

    /// <summary>The type of the result, or of an item of a paged result; null for void.</summary>
    internal JsonTypeUse? Result => _result;

    /// <summary>The id of the call on the wire.</summary>
    internal uint Id => _id;

    /// <summary>Writes the arguments of an encoded call as an object. Omitted arguments are omitted there too.</summary>
    /// <exception cref="MessagePackSerializationException">The bytes don't encode this call.</exception>
    internal void WriteArguments(in ReadOnlySequence<byte> call, Utf8JsonWriter json)
    {
        var reader = new MessagePackReader(call);
        CallFormat.ReadHeader(ref reader, out int count);
        var scope = new JsonScope(_types, _described);
        json.WriteStartObject();
        for (int i = 0; i < count && i < Parameters.Count; i++)
        {
            json.WritePropertyName(Parameters[i].Name);
            scope.Decode(Parameters[i].Use, ref reader, json);
        }

        json.WriteEndObject();
    }

    /// <summary>Writes an encoded result as one JSON value; null for void.</summary>
    /// <exception cref="InvalidReplyException">
    /// The bytes are no result of the call. The output in <paramref name="json"/> is then incomplete.
    /// </exception>
    /// <exception cref="InvalidOperationException">The call is a paged query.</exception>
    public void WriteResult(in ReadOnlySequence<byte> reply, Utf8JsonWriter json)
    {
        ArgumentNullException.ThrowIfNull(json);
        if (IsPaged)
            throw new InvalidOperationException($"{_described} answers in pages, which {nameof(WriteItems)} writes.");
        try
        {
            var reader = new MessagePackReader(reply);
            if (_result is { } use)
                new JsonScope(_types, _described).Decode(use, ref reader, json);
            else if (reader.TryReadNil())
                json.WriteNullValue();
            else
                throw new MessagePackSerializationException("the call is declared void, but the reply contains a result");
            RequireEnd(in reader);
        }
        catch (Exception error) when (IsDecodingError(error))
        {
            throw CallFormat.InvalidReply(_described, error);
        }
    }

    /// <summary>Writes the items of one page of the result. The caller must have started an array in <paramref name="json"/>.</summary>
    /// <exception cref="InvalidReplyException">
    /// The bytes are no page of the result. The output in <paramref name="json"/> is then incomplete.
    /// </exception>
    /// <exception cref="InvalidOperationException">The call is no paged query.</exception>
    public void WriteItems(in ReadOnlySequence<byte> page, Utf8JsonWriter json)
    {
        ArgumentNullException.ThrowIfNull(json);
        if (!IsPaged || _result is not { } use)
            throw new InvalidOperationException($"{_described} doesn't answer in pages.");
        try
        {
            var reader = new MessagePackReader(page);
            var scope = new JsonScope(_types, _described);
            int count = reader.ReadArrayHeader();
            for (int i = 0; i < count; i++)
                scope.Decode(use, ref reader, json);
            RequireEnd(in reader);
        }
        catch (Exception error) when (IsDecodingError(error))
        {
            throw CallFormat.InvalidReply(_described, error);
        }
    }

    private static void RequireEnd(in MessagePackReader reader)
    {
        if (!reader.End)
            throw new MessagePackSerializationException("bytes follow the result");
    }

    /// <summary>
    /// Whether an exception of a reader or constructor is caused by the bytes. Exceptions of the JSON writer are passed on to its owner.
    /// </summary>
    private static bool IsDecodingError(Exception error) =>
        error is MessagePackSerializationException or EndOfStreamException or ArgumentException or FormatException or OverflowException;
}
