using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Security;

namespace ReplicatedState.AspNetCore.Administration;

/// <summary>
/// The body of a request for administration: a JSON object with known members. Letter case and separators of names don't matter.
/// </summary>
internal sealed class AdministrationBody
{
    private const int BytesMax = 64 * 1024;
    private readonly Dictionary<string, JsonElement> _members = new(StringComparer.Ordinal);

    private AdministrationBody()
    {
    }

    /// <summary>Reads a body. A request without one has no members.</summary>
    /// <exception cref="InvalidCommandException">The body is no JSON object, or has an unknown or repeated member.</exception>
    /// <exception cref="PayloadTooLargeException">The body is larger than 64 KiB.</exception>
    public static async Task<AdministrationBody> ReadAsync(HttpContext context, params string[] known)
    {
        var body = new AdministrationBody();
        if (context.Request.ContentLength == 0
            || (context.Request.ContentLength is null
                && context.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false }))
            return body;
        if (!context.Request.HasJsonContentType())
            throw new InvalidCommandException(
                $"The body has {(context.Request.ContentType is { } type ? $"the content type '{type}'" : "no content type")}, "
                + "and must be application/json.");
        if (context.Request.ContentLength > BytesMax)
            throw TooLarge(null);
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
            limit.MaxRequestBodySize = BytesMax;
        try
        {
            using JsonDocument document = await JsonDocument.ParseAsync(
                context.Request.Body, default, context.RequestAborted).ConfigureAwait(false);
            body.Take(document.RootElement, known);
            context.Features.Set(new AuditedBody(JsonObject.Create(document.RootElement)!.ToJsonString()));
            return body;
        }
        catch (JsonException error)
        {
            throw new InvalidCommandException($"The body is no JSON: {error.Message}", error);
        }
        catch (InvalidOperationException error)
        {
            throw new InvalidCommandException($"The body has a text that is no Unicode: {error.Message}", error);
        }
        catch (BadHttpRequestException error) when (error.StatusCode == StatusCodes.Status413PayloadTooLarge)
        {
            throw TooLarge(error);
        }
    }

    /// <summary>A text that must be there and not be empty.</summary>
    public string Text(string name) => _members.TryGetValue(KeyName.Normalize(name), out JsonElement value)
        ? value.ValueKind == JsonValueKind.String && value.GetString() is { Length: > 0 } text
            ? text
            : throw new InvalidCommandException($"'{name}' is {value.GetRawText()}, and must be text.")
        : throw new InvalidCommandException($"The body has no '{name}'.");

    /// <summary>A port that must be there.</summary>
    public int Port(string name) => _members.TryGetValue(KeyName.Normalize(name), out JsonElement value)
        ? value.ValueKind == JsonValueKind.Number && value.TryGetInt32(out int port) && port is > 0 and <= 65_535
            ? port
            : throw new InvalidCommandException($"'{name}' is {value.GetRawText()}, and must be a number from 1 to 65535.")
        : throw new InvalidCommandException($"The body has no '{name}'.");

    /// <summary>A whole number; null if it is missing.</summary>
    public int? Number(string name, int min) => _members.TryGetValue(KeyName.Normalize(name), out JsonElement value)
        ? value.ValueKind == JsonValueKind.Number && value.TryGetInt32(out int number) && number >= min
            ? number
            : throw new InvalidCommandException($"'{name}' is {value.GetRawText()}, and must be a whole number of {min} or more.")
        : null;

    /// <summary>True or false; false if it is missing.</summary>
    public bool Flag(string name) => _members.TryGetValue(KeyName.Normalize(name), out JsonElement value)
        && value.ValueKind switch
        {
            JsonValueKind.True => true,
            JsonValueKind.False => false,
            _ => throw new InvalidCommandException($"'{name}' is {value.GetRawText()}, and must be true or false."),
        };

    private void Take(JsonElement root, string[] known)
    {
        if (root.ValueKind != JsonValueKind.Object)
            throw new InvalidCommandException("The body must be a JSON object.");
        foreach (JsonProperty member in root.EnumerateObject())
        {
            string name = KeyName.Normalize(member.Name);
            if (!known.Any(other => KeyName.Normalize(other) == name))
                throw new InvalidCommandException(
                    $"The body has an unknown member '{(member.Name.Length <= 64 ? member.Name : member.Name[..64] + "…")}'; "
                    + $"{(known.Length == 0 ? "this route takes none" : $"there are: {string.Join(", ", known)}")}.");
            if (!Utf8.IsValid(JsonMarshal.GetRawUtf8Value(member.Value)))
                throw new InvalidCommandException($"The body has a text that is no Unicode: '{member.Name}' must be in UTF-8.");
            if (!_members.TryAdd(name, member.Value.Clone()))
                throw new InvalidCommandException($"The body has '{member.Name}' twice.");
        }
    }

    private static PayloadTooLargeException TooLarge(Exception? error) => new($"The body is larger than {BytesMax} bytes.", error);
}
