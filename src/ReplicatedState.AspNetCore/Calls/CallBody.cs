using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;

namespace ReplicatedState.AspNetCore.Calls;

/// <summary>The body of a call: the name of a command or query, and its payload. Dispose it after the payload was encoded.</summary>
internal sealed class CallBody : IDisposable
{
    private const string TypeName = "type";
    private const string PayloadName = "payload";

    /// <summary>
    /// The deepest nesting of a body, the same as for results. The encoding of a type has its own limit for nested values.
    /// </summary>
    private const int DepthMax = 1_000;
    private readonly JsonDocument _document;

    private CallBody(JsonDocument document, string? type, JsonElement payload)
    {
        _document = document;
        Type = type;
        Payload = payload;
    }

    /// <summary>The name of the command or query; null if the whole body is the payload.</summary>
    public string? Type { get; }

    /// <summary>The arguments; undefined if there are none.</summary>
    public JsonElement Payload { get; }

    /// <summary>Reads a body of at most <paramref name="bytesMax"/> bytes, or fewer if the route has a limit.</summary>
    /// <exception cref="PayloadTooLargeException">The body is larger.</exception>
    /// <exception cref="InvalidCommandException">The body isn't a JSON object, or has unknown or repeated members.</exception>
    public static async Task<CallBody> ReadAsync(HttpContext context, int bytesMax, bool isCommand)
    {
        long? ofRoute = context.GetEndpoint()?.Metadata.GetMetadata<IRequestSizeLimitMetadata>()?.MaxRequestBodySize;
        (long Bytes, string Name) limit = ofRoute < bytesMax ? (ofRoute.Value, "the route") : (bytesMax, "transport.max_message_size");
        Limit(context, limit);
        JsonDocument? document = null;
        try
        {
            document = await JsonDocument.ParseAsync(
                context.Request.Body, new JsonDocumentOptions { MaxDepth = DepthMax }, context.RequestAborted).ConfigureAwait(false);
            CallBody body = Of(document, isCommand);
            document = null;
            return body;
        }
        catch (JsonException error)
        {
            throw new InvalidCommandException($"The body is no JSON: {error.Message}", error);
        }
        catch (InvalidOperationException error)
        {
            // A name contains half of a surrogate pair, or bytes that aren't UTF-8. Text in the payload is checked when the payload is
            // encoded.
            throw new InvalidCommandException($"The body has a name that is no text: {error.Message}", error);
        }
        catch (BadHttpRequestException error) when (error.StatusCode == StatusCodes.Status413PayloadTooLarge)
        {
            throw TooLarge(limit, error);
        }
        finally
        {
            document?.Dispose();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _document.Dispose();

    /// <summary>Also sets the server's own limit, for bodies without a Content-Length.</summary>
    private static void Limit(HttpContext context, (long Bytes, string Name) limit)
    {
        if (context.Request.ContentLength > limit.Bytes)
            throw TooLarge(limit);
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } feature)
            feature.MaxRequestBodySize = limit.Bytes;
    }

    private static PayloadTooLargeException TooLarge((long Bytes, string Name) limit, Exception? error = null) =>
        new($"The body is larger than {limit.Bytes} bytes, which is what {limit.Name} allows.", error);

    private static CallBody Of(JsonDocument document, bool isCommand)
    {
        JsonElement root = document.RootElement;
        if (root.ValueKind != JsonValueKind.Object)
            throw new InvalidCommandException(
                $"The body is {Describe(root.ValueKind)}, and must be an object: {{\"type\": …, \"payload\": {{…}}}}.");

        // Without a payload beside it, "Type" is an argument of the default query.
        if (!root.TryGetProperty(TypeName, out JsonElement type)
            && !(TryFind(root, TypeName, out type) && (isCommand || TryFind(root, PayloadName, out _))))
            return new CallBody(document, null, root);
        if (type.ValueKind != JsonValueKind.String)
            throw new InvalidCommandException($"'{TypeName}' is {Describe(type.ValueKind)}, and must be the name of a command or query.");
        JsonElement payload = default;
        int types = 0;
        int payloads = 0;
        foreach (JsonProperty member in root.EnumerateObject())
        {
            if (HasName(member, TypeName))
            {
                types++;
            }
            else if (HasName(member, PayloadName))
            {
                payload = member.Value;
                payloads++;
            }
            else
            {
                throw new InvalidCommandException(
                    $"The body has '{Shorten(member.Name)}' beside '{TypeName}', where only '{PayloadName}' is allowed: "
                    + $"arguments belong in '{PayloadName}'.");
            }
        }

        if (types > 1 || payloads > 1)
            throw new InvalidCommandException($"The body has '{(types > 1 ? TypeName : PayloadName)}' twice.");
        return new CallBody(document, type.GetString(), payload);
    }

    private static bool TryFind(JsonElement root, string name, out JsonElement value)
    {
        foreach (JsonProperty member in root.EnumerateObject())
        {
            value = member.Value;
            if (HasName(member, name))
                return true;
        }

        value = default;
        return false;
    }

    private static bool HasName(JsonProperty member, string name) =>
        member.NameEquals(name) || Ascii.EqualsIgnoreCase(JsonMarshal.GetRawUtf8PropertyName(member), name);

    private static string Shorten(string name) => name.Length <= 64 ? name : name[..64] + "…";

    private static string Describe(JsonValueKind kind) => kind switch
    {
        JsonValueKind.Array => "an array",
        JsonValueKind.String => "text",
        JsonValueKind.Number => "a number",
        JsonValueKind.Null => "null",
        JsonValueKind.Object => "an object",
        _ => "true or false",
    };
}
