using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace ReplicatedState.AspNetCore.Calls;

/// <summary>The headers and URL parameters of a call in JSON.</summary>
internal static class CallHeaders
{
    public const string IdempotencyKey = "Idempotency-Key";
    public const string Consistency = "X-Consistency-Level";
    public const string Session = "X-Session-Token";

    /// <summary>Returns the value of a header; null if the request has none.</summary>
    /// <exception cref="InvalidCommandException">The header has several values.</exception>
    public static string? Header(this HttpRequest request, string name) =>
        request.Headers[name] is { Count: <= 1 } value ? value : throw Repeated($"The header {name}", request.Headers[name]);

    /// <summary>Returns the value of a URL parameter; null if the URL has none.</summary>
    /// <exception cref="InvalidCommandException">The parameter has several values.</exception>
    public static string? Parameter(this HttpRequest request, string name) =>
        request.Query[name] is { Count: <= 1 } value
            ? value
            : throw Repeated($"The parameter '{name}' of the address", request.Query[name]);

    private static InvalidCommandException Repeated(string what, StringValues values) =>
        new($"{what} is given {values.Count} times; only one is allowed.");
}
