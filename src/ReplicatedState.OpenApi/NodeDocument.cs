using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Json;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.OpenApi;

/// <summary>Writes an OpenAPI document of a node's routes.</summary>
internal sealed class NodeDocument
{
    private const string Schemas = "#/components/schemas/";
    private const string Problem = """
        {"type":"object","properties":{"status":{"type":"integer"},"code":{"type":"string"},"detail":{"type":"string"},
        "ambiguous":{"type":"boolean"},"retryable":{"type":"boolean"},"rejection_code":{"type":"string"},"reason":{"type":"string"},
        "exception":{"type":"string"},"leader_id":{"type":"string"},"leader_address":{"type":"string"}}}
        """;

    private readonly JsonSchemas _schemas;
    private readonly HashSet<(string Method, string Path)> _mapped;
    private readonly IReadOnlyList<MachineRegistration> _machines;
    private readonly string _prefix;
    private readonly bool _needsKey;
    private readonly Utf8JsonWriter _json;

    private NodeDocument(
        IReadOnlyList<Endpoint> endpoints,
        IReadOnlyList<MachineRegistration> machines,
        string prefix,
        bool needsKey,
        string[] takenNames,
        Utf8JsonWriter json)
    {
        _schemas = new JsonSchemas(Schemas) { TakenNames = takenNames };
        _mapped = [.. endpoints.OfType<RouteEndpoint>().SelectMany(static endpoint =>
            (endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? [])
                .Select(method => (method.ToLowerInvariant(), "/" + endpoint.RoutePattern.RawText?.Trim('/'))))];
        _machines = machines;
        _prefix = prefix.Trim('/') is { Length: > 0 } path ? "/" + path : "";
        _needsKey = needsKey;
        _json = json;
    }

    /// <summary>Describes those of the node's routes that are mapped.</summary>
    public static string Write(
        IReadOnlyList<Endpoint> endpoints, IReadOnlyList<MachineRegistration> machines, string prefix, bool needsKey, string[] takenNames)
    {
        var text = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(text))
            new NodeDocument(endpoints, machines, prefix, needsKey, takenNames, json).Write();
        return Encoding.UTF8.GetString(text.WrittenSpan);
    }

    private void Write()
    {
        _json.WriteStartObject();
        _json.WriteString("openapi", "3.1.0");
        _json.WriteStartObject("info");
        _json.WriteString("title", "ReplicatedState");
        _json.WriteString("version", "1");
        _json.WriteEndObject();
        _json.WriteStartObject("paths");
        foreach (IGrouping<string, NodeRoute> path in NodeRoute.All.Where(IsMapped).GroupBy(static route => route.Path))
        {
            _json.WriteStartObject(_prefix + path.Key);
            foreach (NodeRoute route in path)
                WriteOperation(route, route.Body is null ? null : () => _json.WriteRawValue(route.Body), result: null);
            _json.WriteEndObject();
        }

        WriteCalls("/apply", "Executes a command", static machine => machine.Definition.Json.Commands);
        WriteCalls("/read", "Answers a query", static machine => machine.Definition.Json.Queries);
        _json.WriteEndObject();
        _json.WriteStartObject("components");
        if (_needsKey)
            WriteRaw("securitySchemes", """{"consensus":{"type":"http","scheme":"bearer","description":"An API key or a token"}}""");
        _json.WriteStartObject("schemas");
        _schemas.WriteDefinitions(_json);
        _json.WriteEndObject();
        _json.WriteEndObject();
        _json.WriteEndObject();
    }

    private bool IsMapped(NodeRoute route) => _mapped.Contains((route.Method, _prefix + route.Path));

    private void WriteCalls(string path, string summary, Func<MachineRegistration, IReadOnlyList<JsonCall>> callsOf)
    {
        var route = new NodeRoute("post", path, null, summary) { Query = path == "/read" ? ["consistency", "max_staleness"] : [] };
        JsonCall[] calls = [.. _machines.DistinctBy(static machine => machine.Definition).SelectMany(callsOf)];
        if (!IsMapped(route) || calls.Length == 0)
            return;
        _json.WriteStartObject(_prefix + path);
        WriteOperation(route, () => WriteEach(calls, WriteCall), () => WriteResult(calls));
        _json.WriteEndObject();
    }

    private void WriteOperation(NodeRoute route, Action? body, Action? result)
    {
        _json.WriteStartObject(route.Method);
        _json.WriteStartArray("tags");
        _json.WriteStringValue("consensus");
        _json.WriteEndArray();
        _json.WriteString("summary", route.Summary);
        if (_needsKey && route.Path is not ("/health" or "/health/ready" or "/health/live"))
            WriteRaw("security", """[{"consensus":[]}]""");
        WriteParameters(route, isCall: result is not null);
        if (body is not null)
        {
            _json.WriteStartObject("requestBody");
            _json.WriteBoolean("required", true);
            WriteContent("application/json", body);
            _json.WriteEndObject();
        }

        _json.WriteStartObject("responses");
        _json.WriteStartObject(route.Status);
        _json.WriteString("description", "Done");
        if (route.ContentType is { } type)
            WriteContent(type, () => _json.WriteRawValue("""{"type":"string","format":"binary"}"""));
        else
            WriteContent("application/json", result ?? (() => WriteSchemaOf(route.Result!)));
        _json.WriteEndObject();
        if (route.Other is { } other)
        {
            _json.WriteStartObject(other.Status);
            _json.WriteString("description", other.Description);
            WriteContent("application/json", () => WriteSchemaOf(other.Result));
            _json.WriteEndObject();
        }

        _json.WriteStartObject("default");
        _json.WriteString("description", "Refused; see 'code' and 'detail'");
        WriteContent("application/problem+json", () => _json.WriteRawValue(Problem));
        _json.WriteEndObject();
        _json.WriteEndObject();
        _json.WriteEndObject();
    }

    private void WriteSchemaOf(Type result)
    {
        JsonNode root = StatusJson.Readable.GetTypeInfo(result)!.GetJsonSchemaAsNode(new()
        {
            TreatNullObliviousAsNonNullable = true,
            TransformSchemaNode = static (context, schema) =>
            {
                Type type = Nullable.GetUnderlyingType(context.TypeInfo.Type) ?? context.TypeInfo.Type;
                if (schema is JsonObject && (type == typeof(long) || type == typeof(ulong)))
                    schema["format"] = type == typeof(long) ? "int64" : "uint64";
                return schema;
            },
        });
        Inline(root)!.WriteTo(_json);

        // The exporter refers to a repeated type by its place in the schema, which isn't its place in the document.
        JsonNode? Inline(JsonNode? node) => node switch
        {
            JsonObject schema when schema["$ref"] is { } place => Inline($"{place}".Split('/')[1..].Aggregate(root, (at, key) => at[key]!)),
            JsonObject schema => new JsonObject(schema.Select(member => KeyValuePair.Create(member.Key, Inline(member.Value)))),
            _ => node?.DeepClone(),
        };
    }

    private void WriteRaw(string name, string json)
    {
        _json.WritePropertyName(name);
        _json.WriteRawValue(json);
    }

    private void WriteContent(string type, Action schema)
    {
        _json.WriteStartObject("content");
        _json.WriteStartObject(type);
        _json.WritePropertyName("schema");
        schema();
        _json.WriteEndObject();
        _json.WriteEndObject();
    }

    private void WriteParameters(NodeRoute route, bool isCall)
    {
        _json.WriteStartArray("parameters");
        if (route.Path.Contains("{id}", StringComparison.Ordinal))
            WriteParameter("id", "path", isRequired: true);
        if (isCall && _machines.Count > 1)
            WriteParameter("machine", "query", isRequired: true);
        if (isCall)
        {
            WriteParameter(route.Path == "/apply" ? "Idempotency-Key" : "X-Consistency-Level", "header", isRequired: false);
            WriteParameter("X-Session-Token", "header", isRequired: false);
        }

        foreach (string name in route.Query)
            WriteParameter(name, "query", isRequired: false);
        _json.WriteEndArray();
    }

    private void WriteParameter(string name, string place, bool isRequired)
    {
        _json.WriteStartObject();
        _json.WriteString("name", name);
        _json.WriteString("in", place);
        _json.WriteBoolean("required", isRequired);
        _json.WritePropertyName("schema");
        _json.WriteRawValue("""{"type":"string"}""");
        _json.WriteEndObject();
    }

    private void WriteEach(JsonCall[] calls, Action<JsonCall> write)
    {
        _json.WriteStartObject();
        _json.WriteStartArray("anyOf");
        foreach (JsonCall call in calls)
            write(call);
        foreach (JsonCall query in calls.Where(static call => call.IsDefault))
            _schemas.WriteArguments(query, _json); // its arguments can be the whole body
        _json.WriteEndArray();
        _json.WriteEndObject();
    }

    private void WriteCall(JsonCall call)
    {
        _json.WriteStartObject();
        _json.WriteString("title", call.Name);
        _json.WriteString("type", "object");
        _json.WriteStartObject("properties");
        _json.WriteStartObject("type");
        _json.WriteString("type", "string");
        _json.WriteStartArray("enum");
        _json.WriteStringValue(call.Name);
        _json.WriteEndArray();
        _json.WriteEndObject();
        JsonNode arguments = ArgumentsOf(call);
        _json.WritePropertyName("payload");
        arguments.WriteTo(_json);
        _json.WriteEndObject();
        WriteRaw("required", arguments["required"] is JsonArray { Count: > 0 } ? """["type","payload"]""" : """["type"]""");
        _json.WriteEndObject();
    }

    private JsonNode ArgumentsOf(JsonCall call)
    {
        var schema = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(schema))
            _schemas.WriteArguments(call, json);
        return JsonNode.Parse(schema.WrittenSpan)!;
    }

    private void WriteResult(JsonCall[] calls)
    {
        _json.WriteStartObject();
        _json.WriteString("type", "object");
        _json.WriteStartObject("properties");
        _json.WriteStartObject("result");
        _json.WriteStartArray("anyOf");
        foreach (JsonCall call in calls)
            _schemas.WriteResult(call, _json);
        _json.WriteEndArray();
        _json.WriteEndObject();
        if (calls[0].IsCommand)
        {
            WriteRaw("message", """{"type":"string"}""");
            WriteRaw("index", """{"type":"integer","format":"uint64"}""");
            WriteRaw("term", """{"type":"integer","format":"uint64"}""");
        }

        _json.WriteEndObject();
        _json.WriteEndObject();
    }
}
