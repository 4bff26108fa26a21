namespace ReplicatedState.Transport.Clients;

/// <summary>Ends a client's stream if it has stalled while other clients lack room in the <see cref="ReplyBudget"/>.</summary>
/// <remarks>Pings don't find such a client: its process lives, and only its application has stopped reading.</remarks>
internal sealed class StallEviction : IDisposable
{
    private readonly ReplyBudget _budget;
    private readonly ReplyStream _replies;
    private readonly Lock _gate = new();
    private CancellationTokenSource? _ending;
    private volatile bool _hasEvicted;

    /// <param name="budget">Says when room is lacking.</param>
    /// <param name="replies">The stream's replies.</param>
    /// <param name="ending">Ends the stream. Its owner disposes this object first.</param>
    public StallEviction(ReplyBudget budget, ReplyStream replies, CancellationTokenSource ending)
    {
        (_budget, _replies, _ending) = (budget, replies, ending);
        budget.Exhausted += EvictIfStalled;
    }

    public bool HasEvicted => _hasEvicted;

    public void Dispose()
    {
        _budget.Exhausted -= EvictIfStalled;
        lock (_gate)
            _ending = null;
    }

    private void EvictIfStalled()
    {
        lock (_gate)
        {
            if (_ending is null || !_replies.IsStalled)
                return;
            _hasEvicted = true;

            // The stream's own code must not run on this thread, which answers another client.
            _ = _ending.CancelAsync();
        }
    }
}
