using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;

namespace ReplicatedState.AspNetCore.Calls;

/// <summary>Writes JSON as a complete response body.</summary>
internal static class JsonAnswer
{
    /// <summary>
    /// Writes non-ASCII text unescaped, as ASP.NET Core does. This is safe because the JSON isn't embedded in an HTML page.
    /// </summary>
    public static JsonWriterOptions Options { get; } = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>
    /// Writes a report in one piece. <c>WriteAsJsonAsync</c> leaves unsent bytes in a cancelled response, which then can't take an error.
    /// </summary>
    public static Task WriteAsync<T>(HttpContext context, T report, JsonTypeInfo<T> type) =>
        WriteAsync(context, "application/json; charset=utf-8", JsonSerializer.SerializeToUtf8Bytes(report, type));

    public static async Task WriteAsync(HttpContext context, string contentType, ReadOnlyMemory<byte> json)
    {
        context.Response.ContentType = contentType;
        context.Response.ContentLength = json.Length;
        // A request whose time is up gets its answer too. If the caller has gone, the server discards it.
        CancellationToken aborted = context.RequestAborted;
        await context.Response.Body.WriteAsync(json, aborted.IsCancellationRequested ? default : aborted).ConfigureAwait(false);
    }
}
