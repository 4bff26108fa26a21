using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Hosting;
using ReplicatedState.AspNetCore.Security;

namespace ReplicatedState.AspNetCore.Service;

/// <summary>Sends messages to a viewer as <c>text/event-stream</c>.</summary>
/// <remarks>The next message is made only when the server has taken the last one, so nothing piles up for a slow reader.</remarks>
internal sealed class ServerSentEvents(AccessControl access, IHostApplicationLifetime lifetime)
{
    /// <summary>How long a reader has to take the last bytes when the application stops.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromMilliseconds(250);

    /// <summary>Sends messages, which must end when the request is aborted or the application stops.</summary>
    public async Task SendAsync(HttpContext context, IAsyncEnumerable<string> messages)
    {
        HttpResponse response = context.Response;
        response.ContentType = "text/event-stream";
        response.Headers.CacheControl = "no-store";
        // Compression and nginx would hold messages back.
        response.Headers.ContentEncoding = "identity";
        response.Headers["X-Accel-Buffering"] = "no";
        context.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();
        await foreach (string message in messages.ConfigureAwait(false))
        {
            if (!await access.StillHasAsync(context, AccessRole.Viewer).ConfigureAwait(false))
                return;
            await FinishAsync(context, response.WriteAsync($"{message}\n\n", context.RequestAborted)).ConfigureAwait(false);
        }

        // The server would wait for a reader that doesn't take the buffered bytes.
        await FinishAsync(context, response.CompleteAsync()).ConfigureAwait(false);
        await Task.Delay(Linger, TimeProvider.System, context.RequestAborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        context.Abort();
    }

    /// <summary>Waits for a write. If the application stops while the reader blocks the write, the connection is cut.</summary>
    private async Task FinishAsync(HttpContext context, Task write)
    {
        await write.WaitAsync(lifetime.ApplicationStopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await write.WaitAsync(Linger, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!write.IsCompleted)
            context.Abort();
        await write.ConfigureAwait(false);
    }
}
