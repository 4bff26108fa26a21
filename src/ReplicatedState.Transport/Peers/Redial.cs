using Polly;
using Polly.Retry;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Transport.Peers;

/// <summary>Opens a lane's stream: unlimited attempts, jittered exponential delays, and a time limit for each attempt.</summary>
internal sealed class Redial
{
    private static readonly TimeSpan DelayAfterReset = TimeSpan.FromMilliseconds(20);

    /// <summary>An attempt that fails after this long has met a host that is gone, not a port that is closed.</summary>
    private static readonly TimeSpan SilentAttempt = TimeSpan.FromSeconds(1);

    private readonly NodeDialler _node;
    private readonly TimeProvider _time;
    private readonly Func<CancellationToken, ValueTask<IDialledStream>> _open;
    private readonly Action<Exception> _onFailure;
    private readonly Func<bool> _awaitsReset;
    private readonly ResiliencePipeline _attempts;
    private readonly Lock _gate = new();
    private CancellationTokenSource? _dial;
    private long _attemptBegan;
    private bool _isWaiting;
    private bool _wasSilent;

    /// <param name="node">The connection that the attempts use.</param>
    /// <param name="options">The delays and the time limit.</param>
    /// <param name="open">Makes one attempt.</param>
    /// <param name="onFailure">Learns of a failed attempt.</param>
    /// <param name="awaitsReset">Whether the attempt after a failed one waits for <see cref="Reset"/>.</param>
    public Redial(
        NodeDialler node,
        TransportSettings options,
        Func<CancellationToken, ValueTask<IDialledStream>> open,
        Action<Exception> onFailure,
        Func<bool> awaitsReset)
    {
        _node = node;
        _time = options.Connections.Time;
        _open = open;
        _onFailure = onFailure;
        _awaitsReset = awaitsReset;
        _attempts = new ResiliencePipelineBuilder { TimeProvider = _time }
            .AddRetry(new RetryStrategyOptions
            {
                MaxRetryAttempts = int.MaxValue,
                BackoffType = DelayBackoffType.Exponential,
                UseJitter = true,
                Delay = options.ReconnectDelay,
                MaxDelay = options.ReconnectDelayMax,
                OnRetry = args => OnFailedAsync(args.Outcome.Exception!, args.Context.CancellationToken),
            })
            .AddTimeout(options.Timeout)
            .Build();
    }

    /// <summary>Tries to open a stream until it succeeds, or until the lane is closed.</summary>
    public async Task<IDialledStream> DialAsync(CancellationToken closed)
    {
        while (true)
        {
            using var dial = CancellationTokenSource.CreateLinkedTokenSource(closed);
            lock (_gate)
                _dial = dial;
            try
            {
                return await _attempts.ExecuteAsync(AttemptAsync, dial.Token).ConfigureAwait(false);
            }
            catch (Exception) when (dial.IsCancellationRequested && !closed.IsCancellationRequested)
            {
                // Reset ended the delay or the attempt. gRPC reports a cancellation with an exception of its own.
            }
            finally
            {
                lock (_gate)
                    (_dial, _wasSilent) = (null, false);
            }

            // Without this delay, two nodes that refuse each other's greetings could end each other's backoff in a tight loop.
            await Task.Delay(DelayAfterReset, _time, closed).ConfigureAwait(false);
            _node.CloseIfUnused(); // or the next attempt would wait for the same connection
        }
    }

    /// <summary>
    /// Ends the delay before the next attempt. After a silent attempt it also ends an unanswered one, which probably waits for the same
    /// host.
    /// </summary>
    public void Reset()
    {
        lock (_gate)
        {
            if (_isWaiting || (_wasSilent && !_node.HasAnswered))
                _dial?.Cancel();
        }
    }

    private ValueTask<IDialledStream> AttemptAsync(CancellationToken cancellation)
    {
        lock (_gate)
            (_isWaiting, _attemptBegan) = (false, _time.GetTimestamp());
        return _open(cancellation);
    }

    private async ValueTask OnFailedAsync(Exception failure, CancellationToken reset)
    {
        // The connection may lead to another node, whose address the name had for a while.
        _node.CloseIfUnused();
        lock (_gate)
            (_isWaiting, _wasSilent) = (true, _time.GetElapsedTime(_attemptBegan) >= SilentAttempt);
        _onFailure(failure);

        // Asked only when Reset counts, so that none is missed.
        if (_awaitsReset())
            await Task.Delay(Timeout.InfiniteTimeSpan, _time, reset).ConfigureAwait(false);
    }
}
