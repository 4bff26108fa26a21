using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Groups;

// Queries during a transfer of leadership, when the core confirms none. They wait like commands do (TransferPause).
internal sealed partial class PendingReads
{
    private bool _hasHeld;

    /// <summary>Keeps the queries of a read that the core has failed.</summary>
    public void Hold(in ReadContext context)
    {
        if (Find(context) is { } batch)
            _hasHeld = batch.IsHeld = true;
    }

    /// <summary>Asks the next leader about the held queries, or a quorum if the transfer has failed.</summary>
    public void AskHeld(RaftCore core)
    {
        if (!_hasHeld)
            return;
        _hasHeld = false;
        foreach (ReadBatch batch in _asked)
        {
            if (!batch.IsHeld)
                continue;
            (batch.IsHeld, batch.Sequence) = (false, ++_sequence);
            core.RequestRead(new ReadContext(node.Identity.RaftId, node.BootId, batch.Sequence));
        }

        _asked.Sort(static (a, b) => a.Sequence.CompareTo(b.Sequence));
    }
}
