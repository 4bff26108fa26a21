using Microsoft.Extensions.Logging;
using ReplicatedState.Client;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Transport.Peers;

// Replaces a working stream: at its maximum age, or by the announced transport after it fell back to gRPC.
internal sealed partial class LaneSender
{
    /// <summary>A lane that fell back to gRPC tries to leave it after this many of the longest delays between two dials.</summary>
    private const int FallbackDelays = 15;

    private TimeSpan FallbackDelay =>
        TimeSpan.FromTicks(Math.Min(ConnectionAge.Longest.Ticks / FallbackDelays, _options.ReconnectDelayMax.Ticks) * FallbackDelays);

    /// <summary>
    /// Opens the next stream, and only then ends the present one: handshakes can take longer than an election timeout. Returns null if that
    /// fails, or the present one ends first.
    /// </summary>
    private async Task<IDialledStream?> RenewAsync(IDialledStream present, CancellationToken serving)
    {
        try
        {
            Task aged = Task.Delay(ConnectionAge.Draw(_options.Connections.MaxAge), _time, serving);

            // What kept the other transport from passing may be over. If this fails, the present stream stays.
            while (present.IsFallback && !serving.IsCancellationRequested
                && await Task.WhenAny(aged, Task.Delay(FallbackDelay, _time, serving)).ConfigureAwait(false) != aged)
            {
                if ((await TryGreetAsync(present, mayFallBack: false, serving).ConfigureAwait(false)).Stream is { } next)
                    return next;
            }

            await aged.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return await ReplaceAsync(present, serving).ConfigureAwait(false);
        }
        finally
        {
            _queue.Pause();
        }
    }

    /// <summary>
    /// A peer that takes no new connection for a while keeps the present one, for another half of the maximum age. A refusal ends it at
    /// once, because the age limits how long a revoked credential works. A peer that closes connections without a reason counts as busy.
    /// </summary>
    private async Task<IDialledStream?> ReplaceAsync(IDialledStream present, CancellationToken serving)
    {
        long beganAt = _time.GetTimestamp();
        for (bool isFirst = true; !serving.IsCancellationRequested; isFirst = false)
        {
            (IDialledStream? next, Exception? failure) = await TryGreetAsync(present, mayFallBack: true, serving).ConfigureAwait(false);
            TimeSpan left = (_options.Connections.MaxAge / 2) - _time.GetElapsedTime(beganAt);

            // A lane that goes down is dialled again, which reports the cause.
            if (failure is null or WireFormatException || ConnectionFailure.IsRefusal(failure) || left <= TimeSpan.Zero)
                return next;
            if (isFirst && !serving.IsCancellationRequested)
                LogNotRenewed(_logger, _lane, _address, ConnectionFailure.Reason(failure));
            await Task.Delay(left < _options.ReconnectDelayMax ? left : _options.ReconnectDelayMax, _time, serving)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return null;
    }

    private async Task<(IDialledStream? Stream, Exception? Failure)> TryGreetAsync(
        IDialledStream present, bool mayFallBack, CancellationToken serving)
    {
        try
        {
            serving.ThrowIfCancellationRequested();
            using var timeout = new CancellationTokenSource(_options.Timeout, _time);
            using var opening = CancellationTokenSource.CreateLinkedTokenSource(serving, timeout.Token);
            return (await GreetAsync(present, mayFallBack, opening.Token).ConfigureAwait(false), null);
        }
        catch (Exception failure)
        {
            return (null, failure);
        }
    }

    [LoggerMessage(
        68,
        LogLevel.Warning,
        "The {Lane} lane to {Address} can't be renewed. It keeps its connection for up to half of security.connection_max_age, "
            + "and goes on trying. Reason: {Reason}")]
    private static partial void LogNotRenewed(ILogger logger, Lane lane, string address, string reason);
}
