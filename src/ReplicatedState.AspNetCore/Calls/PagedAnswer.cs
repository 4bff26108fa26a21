using System.Buffers;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using ReplicatedState.Json;

namespace ReplicatedState.AspNetCore.Calls;

/// <summary>Streams a paged result as one JSON array.</summary>
internal static class PagedAnswer
{
    /// <exception cref="ConsensusException">
    /// The query failed before the response started. After that, a failure aborts the connection, so that a partial result never looks
    /// complete.
    /// </exception>
    public static async Task WriteAsync(
        HttpContext context, IStateMachineChannel channel, JsonCall call, IAsyncEnumerable<ReplyBuffer> result)
    {
        IAsyncEnumerator<ReplyBuffer> pages = result.GetAsyncEnumerator(context.RequestAborted);
        await using (pages.ConfigureAwait(false))
        {
            bool more = await pages.MoveNextAsync().ConfigureAwait(false);
            try
            {
                context.Response.ContentType = "application/json; charset=utf-8";
                context.Response.Headers[CallHeaders.Session] = channel.SessionToken.ToString();
                var json = new Utf8JsonWriter(context.Response.BodyWriter, JsonAnswer.Options);
                await using (json.ConfigureAwait(false))
                {
                    json.WriteStartObject();
                    json.WriteStartArray("result");
                    for (; more; more = await pages.MoveNextAsync().ConfigureAwait(false))
                    {
                        using (ReplyBuffer page = pages.Current)
                            call.WriteItems(new ReadOnlySequence<byte>(page.Bytes), json);
                        json.Flush();
                        await context.Response.BodyWriter.FlushAsync(context.RequestAborted).ConfigureAwait(false);
                    }

                    json.WriteEndArray();
                    json.WriteEndObject();
                }

                // Kestrel would flush the rest by itself, but middleware that replaces the body doesn't.
                await context.Response.BodyWriter.FlushAsync(context.RequestAborted).ConfigureAwait(false);
            }
            catch (ConsensusException)
            {
                context.Abort();
            }
        }
    }
}
