using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Administration;

/// <summary>The last refusals of orders that other nodes have passed on. Owned by the supervisor.</summary>
/// <remarks>
/// A repetition can cross the answer. It would open the order again, which could then be carried out although its caller got a refusal.
/// A refusal holds for its term only: another leader may have begun the order since.
/// </remarks>
internal sealed class RecentRefusals(int capacity)
{
    private readonly Queue<(RaftId AskedBy, ulong Id, ulong Term, AdministrationOutcome Outcome)> _refusals = new();

    /// <summary>Keeps an outcome, if it is a refusal for another node.</summary>
    public void Note(OpenOrder order, AdministrationOutcome outcome, ulong term)
    {
        if (order.AskedBy.IsNone || outcome.Status != AdministrationStatus.Refused)
            return;
        if (_refusals.Count == capacity)
            _refusals.Dequeue();
        _refusals.Enqueue((order.AskedBy, order.Id, term, outcome));
    }

    /// <summary>The refusal that an order has got in this term; null if there is none.</summary>
    public AdministrationOutcome? Of(OpenOrder order, ulong term) =>
        _refusals.FirstOrDefault(kept => (kept.AskedBy, kept.Id, kept.Term) == (order.AskedBy, order.Id, term)).Outcome;
}
