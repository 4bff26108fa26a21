namespace ReplicatedState.Client.Calls;

/// <summary>Retries a call until it ends or its lifetime is over. Only calls whose first attempt was not conclusive get here.</summary>
/// <remarks>Polly doesn't fit: its delays can't end early, and it formats stack traces for calls that fail or time out.</remarks>
internal sealed class RetryLoop(TimeProvider time) : IDisposable
{
    private readonly CancellationTokenSource _closing = new();
    private volatile bool _isDisposed;

    /// <summary>Whether the client was disposed.</summary>
    public bool IsClosed => _isDisposed;

    /// <summary>Throws if the client was disposed.</summary>
    public void ThrowIfClosed() => ObjectDisposedException.ThrowIf(_isDisposed, typeof(ReplicatedStateClient));

    /// <summary>Continues a call after its first attempt.</summary>
    /// <exception cref="OperationCanceledException">The caller cancelled the call.</exception>
    public async ValueTask<AttemptOutcome> ContinueAsync(RetriedCall call, AttemptOutcome first, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(RetriedCall.Max(call.Remaining, TimeSpan.FromMilliseconds(1)), time);
        using var any = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _closing.Token, limit.Token);
        AttemptOutcome outcome = first;
        Exception? failure = null;
        try
        {
            while (outcome.RetryAfter is { } delay)
            {
                await call.WaitAsync(delay, any.Token).ConfigureAwait(false);
                outcome = await call.AttemptAsync(any.Token).ConfigureAwait(false);
            }
        }
        catch (Exception error)
        {
            failure = error;
        }

        await SharedThread.LeaveAsync(time);
        return failure switch
        {
            null => outcome,
            OperationCanceledException when cancellationToken.IsCancellationRequested =>
                throw new OperationCanceledException(cancellationToken),
            OperationCanceledException => AttemptOutcome.Failed(call.Expire()),
            ConsensusException refusal => AttemptOutcome.Failed(call.End(refusal)),
            _ => throw new InvalidOperationException(
                "An attempt of the call failed with an unexpected error, which is the inner exception.", failure),
        };
    }

    /// <summary>Ends all calls that are being retried. Later calls get one attempt.</summary>
    /// <remarks>
    /// The token source itself is not disposed, because calls that are being evaluated may still link to it. Without a timer it holds no
    /// resources.
    /// </remarks>
    public void End() => _closing.Cancel();

    /// <inheritdoc/>
    public void Dispose()
    {
        _isDisposed = true;
        End();
    }
}
