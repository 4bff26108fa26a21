using System.Globalization;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using ReplicatedState.AspNetCore.Configuration;

namespace ReplicatedState.AspNetCore.Service;

/// <summary>Answers <c>GET /consensus/events</c>.</summary>
internal sealed class EventRequests(EventHistory history, ServerSentEvents streams, LiveOptions live)
{
    /// <summary>Proxies close a response that is silent for long.</summary>
    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromSeconds(15);

    /// <summary>Begins each id, so that a number of another node, or from before a restart, isn't taken for one of this process.</summary>
    private readonly string _run = RandomNumberGenerator.GetHexString(8, lowercase: true);

    public Task StreamAsync(HttpContext context) =>
        streams.SendAsync(context, MessagesAsync(PositionOf(context.Request.Headers["Last-Event-ID"]), context.RequestAborted));

    private long PositionOf(string? id)
    {
        if (string.IsNullOrEmpty(id))
            return history.Last;
        return id.Split('-') is [var run, var number] && run == _run && long.TryParse(number, CultureInfo.InvariantCulture, out long seen)
            ? Math.Min(seen, history.Last)
            : 0;
    }

    private async IAsyncEnumerable<string> MessagesAsync(long position, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // With this id, a reader can also resume if it loses the connection before its first event.
        yield return $"id: {_run}-{position}";
        if (!live.Current.Events.Enabled)
            yield return ": events.enabled is false, so no events follow";
        while (!cancellationToken.IsCancellationRequested)
        {
            (ConsensusEvent[] events, Task? changed) = history.After(position);
            foreach (EventReport report in events.Select(EventReport.Of))
            {
                position = report.Sequence;
                string json = JsonSerializer.Serialize(report, EventJson.Default.EventReport);
                yield return $"id: {_run}-{position}\nevent: {report.Kind}\ndata: {json}";
            }

            if (changed is null)
                yield break;
            await changed.WaitAsync(KeepAliveInterval, TimeProvider.System, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!changed.IsCompleted)
                yield return ": keep-alive";
        }
    }
}
