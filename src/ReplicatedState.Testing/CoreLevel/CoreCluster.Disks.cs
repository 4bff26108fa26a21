using ReplicatedState.Consensus;

namespace ReplicatedState.Testing.CoreLevel;

// The nodes' disks: what waits for them, what becomes durable, and what a crash leaves.
public sealed partial class CoreCluster
{
    /// <summary>
    /// Makes the oldest operations of the queue durable, and sends the messages that waited for them. The core isn't notified yet.
    /// </summary>
    public void CompletePersists(CoreNode node, int operations)
    {
        for (; operations > 0; operations--)
        {
            Persist operation = node.Pending.Dequeue();
            MakeDurable(node, operation);
            foreach (Message message in operation.AfterDurable)
                Send(node, message);
            ReleaseEntries(operation);
            node.Unreported.Enqueue(new PersistedOperation(operation.Token, operation.Snapshot?.Index ?? 0));
        }
    }

    /// <summary>
    /// Notifies the core of everything that is durable: of each operation, or only of the last one, which implies all before it.
    /// </summary>
    public void ReportPersisted(CoreNode node, bool onlyLast)
    {
        if (node.Unreported.Count == 0)
            return;
        RaftCore core = Enter(node);
        ulong installed = 0;
        while (node.Unreported.TryDequeue(out PersistedOperation operation))
        {
            installed = Math.Max(installed, operation.InstalledSnapshot);
            if (!onlyLast || node.Unreported.Count == 0)
                core.OnPersisted(operation.Token);
        }

        if (installed > 0)
            core.OnApplied(installed);
        Settle(node);
        AnswerReads(node);
        if (installed > 0 && node.Applied < node.ApplyThrough)
            _host.OnApplyQueued(node);
    }

    /// <summary>Cuts the power. Of the operations that weren't durable the first few survive, and everything in memory is lost.</summary>
    public void Crash(CoreNode node, int survivingOperations)
    {
        while (node.Pending.TryDequeue(out Persist? operation))
        {
            if (survivingOperations-- > 0)
                MakeDurable(node, operation);
            ReleaseEntries(operation);
        }

        node.Core = null;
        node.Unreported.Clear();
        node.Proposals.Clear(); // their clients never learn the outcome
        node.Reads.Clear();
        node.ConfirmedReads.Clear();
        node.Log.Clear();
        (node.Applied, node.State) = node.DurableState;
        node.ApplyThrough = node.Applied;
    }

    /// <summary>Starts a node from the contents of its disk.</summary>
    public void Restart(CoreNode node)
    {
        node.Log.CopyFrom(node.Durable);
        node.Incarnation++;
        node.ReadSequence = 0;
        if (_clocksAgree)
            node.Clock.Start(_clock, monotonicUs: 1_000_000, skewMs: 0);
        else
            node.Clock.Start(_clock, _random.Between(1_000_000, int.MaxValue), _random.Between(-400, 400));
        node.StallWatch = node.Config.TickMs > 0 ? new StallWatch(node.Config.TickMs, node.Clock.Read(_clock)) : null;
        node.SeenFreshAsOfMs = null;
        node.Core = new RaftCore(node.Config, new PersistedState(node.DurableHardState, node.Applied), node.Log, _random.Fork())
        {
            Clock = node.Clock.Read(_clock)
        };
        _availability.Restarted(node);
        _invariants.AfterRestart(node);
        Settle(node);
    }

    private void Queue(CoreNode node, Persist operation)
    {
        ulong? cut = operation.TruncateFrom;
        ulong previous = operation.Snapshot?.Index ?? (cut is { } from && from <= node.Log.LastIndex ? from - 1 : node.Log.LastIndex);
        (ulong previousTerm, long previousLogTimeMs) = operation.Snapshot is { } snapshot
            ? (snapshot.Term, snapshot.LogTimeMs)
            : previous > node.Log.Base.Index ? (node.Log[previous].Term, node.Log[previous].LogTimeMs) : (node.Log.Base.Term, 0);
        _invariants.Taken(node, operation, previousTerm, previousLogTimeMs);
        node.Log.Apply(operation);
        if (operation.Snapshot is not null)
            node.ApplyThrough = operation.Snapshot.Index; // the entries below it are no longer in the log, but in the snapshot
        foreach (Message message in operation.AfterDurable)
            _availability.OnSend(node, message);
        node.Pending.Enqueue(operation);
        _host.OnPersistQueued(node);
    }

    private void MakeDurable(CoreNode node, Persist operation)
    {
        node.Durable.Apply(operation);
        if (operation.HardState is { } hardState)
        {
            CoreInvariants.Stored(node, node.DurableHardState, hardState);
            node.DurableHardState = hardState;
        }

        if (operation.Snapshot is not { } snapshot || snapshot.Index <= node.Applied)
            return;
        // The snapshot's state replaces that of the node. The observer knows it by its hash.
        node.Applied = snapshot.Index;
        node.State = Ledger.StateAt(snapshot.Index);
        SaveState(node);
        SettleProposals(node);
    }

    private static void ReleaseEntries(Persist operation)
    {
        foreach (Entry entry in operation.Entries)
            entry.Release();
    }
}
