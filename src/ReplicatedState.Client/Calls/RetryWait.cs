namespace ReplicatedState.Client.Calls;

/// <summary>
/// The delay before a retry. It ends early when its cause has passed, because the delays soon grow to seconds. Safe for concurrent use.
/// </summary>
internal sealed class RetryWait(TimeProvider time)
{
    private TaskCompletionSource? _reached;
    private bool _isPolled;

    /// <summary>Lets one call at a time wait only briefly, until <see cref="EndPoll"/>. Its result ends the waits of the others.</summary>
    public bool TryBeginPoll() => !Interlocked.Exchange(ref _isPolled, true);

    public void EndPoll() => Volatile.Write(ref _isPolled, false);

    /// <summary>Waits for the delay at most, and returns whether the wait ended early.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<bool> WaitAsync(TimeSpan delay, CancellationToken cancellationToken)
    {
        var created = new TaskCompletionSource();
        Task reached = (Interlocked.CompareExchange(ref _reached, created, null) ?? created).Task;
        await reached.WaitAsync(delay, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return reached.IsCompleted;
    }

    /// <summary>Ends the waits. Their calls go on from a timer, so that they don't delay the call that has ended them.</summary>
    public void End()
    {
        if (_reached is not null && Interlocked.Exchange(ref _reached, null) is { } reached)
            _ = EndAsync(reached);
    }

    private async Task EndAsync(TaskCompletionSource reached)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(1), time).ConfigureAwait(false);
        reached.SetResult();
    }
}
