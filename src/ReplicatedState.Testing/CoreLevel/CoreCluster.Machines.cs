using ReplicatedState.Consensus;

namespace ReplicatedState.Testing.CoreLevel;

// The nodes' state machines: applied entries, the calls that wait for them, and snapshots.
public sealed partial class CoreCluster
{
    /// <summary>Applies the entries that were handed out, and notifies the core.</summary>
    public void Apply(CoreNode node)
    {
        // While a snapshot waits for the disk, the entries after it must wait for the snapshot.
        if (node.Applied >= node.ApplyThrough || node.Applied < node.Log.Base.Index)
            return;
        while (node.Applied < node.ApplyThrough)
            ApplyNext(node);
        Enter(node).OnApplied(node.Applied);
        Settle(node);
        AnswerReads(node);
    }

    /// <summary>Makes the state durable up to the applied index, as a machine that keeps its state on disk does.</summary>
    public static void SaveState(CoreNode node) => node.DurableState = (node.Applied, node.State);

    /// <summary>Takes a durable snapshot of the node's state.</summary>
    public static void TakeSnapshot(CoreNode node)
    {
        ulong index = node.Applied;
        if (index <= node.Durable.Snapshot.Index || index <= node.Log.Snapshot.Index)
            return;
        Entry entry = node.Log[index];
        (ulong configIndex, Configuration configuration) = node.Core!.ConfigurationAt(index);
        var snapshot = new SnapshotMeta(index, entry.Term, configuration, configIndex, entry.LogTimeMs);
        node.Log.SetSnapshot(snapshot);
        node.Durable.SetSnapshot(snapshot);
        if (node.DurableState.Index < index)
            SaveState(node);
    }

    /// <summary>Compacts the node's log up to its snapshot, except for this number of trailing entries.</summary>
    public void Compact(CoreNode node, ulong trailing)
    {
        ulong through = Math.Min(node.Durable.Snapshot.Index, node.Log.Snapshot.Index);
        through -= Math.Min(through, trailing);
        if (through <= node.Log.Base.Index)
            return;
        node.Log.CompactThrough(through);
        node.Durable.CompactThrough(through);
        Enter(node).OnCompacted();
        Settle(node);
    }

    /// <summary>
    /// Delivers a snapshot whose bytes are durable beside the node's state. Returns true if the node was told to install it or doesn't need
    /// it.
    /// </summary>
    public bool DeliverSnapshot(in Message announcement)
    {
        CoreNode node = this[announcement.To];
        if (!node.IsUp)
            return false;
        RaftCore core = Enter(node);
        core.Step(announcement);
        core.OnSnapshotReceived(announcement.From, announcement.Snapshot!);
        Settle(node);
        return true;
    }

    /// <summary>Reports to the sender whether the snapshot arrived.</summary>
    public void ReportSnapshot(CoreNode node, RaftId follower, bool ok)
    {
        Enter(node).ReportSnapshot(follower, ok);
        Settle(node);
    }

    private void ApplyNext(CoreNode node)
    {
        Entry entry = node.Log[node.Applied + 1];
        TraceHash state = node.State;
        state.Add(entry.Index);
        state.Add(entry.Term);
        state.Add(Ledger.ContentAt(entry.Position));
        _invariants.Applied(node, entry.Index, state);
        node.Applied = entry.Index;
        node.State = state;
        SettleProposals(node);
    }

    /// <summary>The entry that is applied at a proposal's index determines the outcome of the proposal.</summary>
    private void SettleProposals(CoreNode node)
    {
        while (node.Proposals.TryPeek(out LogPosition proposal, out _) && proposal.Index <= node.Applied)
        {
            node.Proposals.Dequeue();
            bool known = proposal.Index > node.Log.Base.Index && proposal.Index <= node.Log.LastIndex;
            if (known && node.Log.TermAt(proposal.Index) == proposal.Term)
                Ledger.Acknowledge(proposal.Index, _clock.NowUs);
        }
    }

    /// <summary>
    /// Answers reads whose index is applied. A read under a lease is answered only if the lease is still valid; otherwise the client has to
    /// ask again.
    /// </summary>
    private static void AnswerReads(CoreNode node) =>
        node.ConfirmedReads.RemoveAll(read =>
        {
            if (read.Index > node.Applied)
                return false;
            if (node.Core!.MayAnswer(read))
                node.ReadsServed++;
            return true;
        });
}
