namespace ReplicatedState.Client.Calls;

/// <summary>
/// The delay of calls that found no leader. It ends early when another call has reached one, because the delays have grown to a second by
/// the end of an election. Safe for concurrent use.
/// </summary>
internal sealed class LeaderWait(TimeProvider time)
{
    private TaskCompletionSource? _reached;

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

    /// <summary>A leader has executed a command. The waiting calls go on from a timer, so that they don't delay its caller.</summary>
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
