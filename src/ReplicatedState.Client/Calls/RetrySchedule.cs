using ReplicatedState.Client.Connections;

namespace ReplicatedState.Client.Calls;

/// <summary>Decides when a call is retried: at once while another node can be asked, then after increasing delays.</summary>
internal struct RetrySchedule(ResilienceOptions options)
{
    /// <summary>How many of the first delays count as short.</summary>
    private const int ShortWaits = 2;

    private int _retries;
    private int _hops;
    private int _waits;

    /// <summary>Whether <see cref="Shorten"/> is of use. With a limit of retries, it would use them up before an election ends.</summary>
    public readonly bool CanShorten => _waits > ShortWaits && options.MaxRetries is null;

    /// <summary>Retries at once on another node, until all nodes were asked since the last delay; then after a delay.</summary>
    /// <returns>The delay; null if no retry is left.</returns>
    public TimeSpan? OnAnotherNode(int nodes)
    {
        if (!MayRetry())
            return null;
        if (++_hops < nodes)
            return TimeSpan.Zero;
        return Wait();
    }

    /// <summary>
    /// Redirects the call to the leader that a node named. This doesn't count as a retry, because the call was only sent to the wrong node.
    /// </summary>
    /// <returns>The delay; null if no retry is left.</returns>
    public TimeSpan? Redirected(int nodes) => ++_hops <= nodes ? TimeSpan.Zero : AfterDelay();

    /// <summary>Retries after a delay.</summary>
    /// <returns>The delay; null if no retry is left.</returns>
    public TimeSpan? AfterDelay() => MayRetry() ? Wait() : null;

    /// <summary>Makes the next delay as short as the first.</summary>
    public void RestartDelays() => _waits = 0;

    /// <summary>Returns a short delay in place of the latest one. Later delays grow from there.</summary>
    public TimeSpan Shorten()
    {
        _waits = ShortWaits - 1;
        return Wait();
    }

    private bool MayRetry() => options.EnableRetry && _retries++ < (options.MaxRetries ?? int.MaxValue);

    // Jitter spreads the retries of clients that failed in the same election.
    private TimeSpan Wait()
    {
        _hops = 0;
        double full = options.RetryDelay.TotalMilliseconds * Math.Pow(options.RetryBackoffFactor, _waits++);
        double capped = Math.Min(full, ConnectionSettings.AtMostADay(options.MaxRetryDelay).TotalMilliseconds);
        return TimeSpan.FromMilliseconds(capped * (0.5 + (options.Jitter() / 2)));
    }
}
