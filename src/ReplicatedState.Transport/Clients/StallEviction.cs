namespace ReplicatedState.Transport.Clients;

/// <summary>Ends a client's stream or unary call if it has stalled while other clients lack room in the <see cref="ReplyBudget"/>.</summary>
/// <remarks>Pings don't find such a client: its process lives, and only its application has stopped reading.</remarks>
internal sealed class StallEviction : IDisposable
{
    /// <summary>Less than a call's default timeout, so that the retries of other clients outlast a stalled one.</summary>
    public static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(20);

    private readonly ReplyBudget _budget;
    private readonly Func<TimeSpan> _stalledFor;
    private readonly Lock _gate = new();
    private Action? _evict;
    private volatile bool _hasEvicted;

    /// <param name="budget">Says when room is lacking.</param>
    /// <param name="stalledFor">How long large replies have waited without a finished write. Must take no lock.</param>
    /// <param name="evict">Called at most once, on a thread that may answer another client, and not after <see cref="Dispose"/>.</param>
    public StallEviction(ReplyBudget budget, Func<TimeSpan> stalledFor, Action evict)
    {
        (_budget, _stalledFor, _evict) = (budget, stalledFor, evict);
        budget.Exhausted += EvictIfStalled;
    }

    public bool HasEvicted => _hasEvicted;

    public void Dispose()
    {
        _budget.Exhausted -= EvictIfStalled;
        lock (_gate)
            _evict = null;
    }

    private void EvictIfStalled()
    {
        lock (_gate)
        {
            if (_evict is not { } evict || _stalledFor() < StallTimeout)
                return;
            (_hasEvicted, _evict) = (true, null);
            evict();
        }
    }
}
