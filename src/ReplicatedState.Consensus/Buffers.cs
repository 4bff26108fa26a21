namespace ReplicatedState.Consensus;

// The core reuses its buffers, so each grows to the largest burst. The executor decides when a burst is over.
public sealed partial class RaftCore
{
    /// <summary>Frees unused memory that a burst has left. This changes no behaviour, but the next burst allocates again.</summary>
    public void TrimExcess()
    {
        _log.TrimExcess();
        _out.TrimExcess();
        foreach (Persist spare in _spare)
        {
            Excess.Trim(spare.Entries);
            Excess.Trim(spare.AfterDurable);
        }

        Excess.Trim(_inFlight);
        Excess.Trim(_uncommitted);
        Excess.Trim(_unapplied);
        Excess.Trim(_pendingReads);
        Excess.Trim(_waitingReads);
        Excess.Trim(_forwardedReads);
    }
}
