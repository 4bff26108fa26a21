namespace ReplicatedState.Runtime.Groups;

/// <summary>All calls of a group that wait: for an entry to be applied, for a state that is recent enough, or for an event.</summary>
internal sealed class PendingCalls(ProposalWaiters proposals, PendingReads reads, PendingWatches watches)
{
    /// <summary>True while no call waits.</summary>
    public bool IsEmpty => proposals.Count == 0 && !reads.HasPending && watches.Count == 0;

    /// <summary>Ends all of them.</summary>
    public void Abandon(ReplyStatus status, string why)
    {
        proposals.Abandon(why);
        reads.Abandon(status, why);
        watches.Abandon(status, why);
    }
}
