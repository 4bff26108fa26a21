using ReplicatedState.Consensus;

namespace ReplicatedState.Testing.CoreLevel;

/// <summary>
/// Checks what nodes conclude from their clocks: I18, and the freshness of their state. The checks use true time, which no node knows.
/// </summary>
internal sealed class LeaseInvariants(CommitLedger ledger, CoreNode[] nodes, VirtualClock clock)
{
    private readonly (int Incarnation, RaftId Leader, long UntilMs)[] _promises = new (int, RaftId, long)[nodes.Length];
    private ulong _highestLed;

    /// <summary>
    /// Checks that a voter keeps its promise. One broken promise seldom elects a leader in time, so <see cref="CheckLease"/> misses most.
    /// </summary>
    /// <param name="node">The node that has handled the message.</param>
    /// <param name="message">The message.</param>
    /// <param name="before">The node's term and vote before it.</param>
    public void AfterDelivery(CoreNode node, in Message message, HardState before)
    {
        RaftCore core = node.Core!;
        HardState now = core.Status.HardState;
        if (node.Config.LeasePromiseMs == 0 || message.Term != now.Term)
            return;
        ref (int Incarnation, RaftId Leader, long UntilMs) promise = ref _promises[node.Number];
        if (message.Kind is MessageKind.Append or MessageKind.Heartbeat && core.Status.Leader == message.From)
            promise = (node.Incarnation, message.From, core.Clock.MonotonicMs + node.Config.LeasePromiseMs);
        bool hasVoted = message is { Kind: MessageKind.Vote, LeadershipTransfer: false }
            && now.Vote == message.From
            && (before.Term, before.Vote) != (now.Term, now.Vote);
        if (hasVoted && promise.Incarnation == node.Incarnation && promise.Leader != now.Vote && core.Clock.MonotonicMs < promise.UntilMs)
            throw new SimulationViolationException("I18", $"{node} votes for {now.Vote} while its promise to {promise.Leader} holds");
    }

    /// <summary>After every step of a node.</summary>
    public void AfterStep(CoreNode node)
    {
        if (ledger.HighestLedTerm > _highestLed)
        {
            _highestLed = ledger.HighestLedTerm;
            foreach (CoreNode other in nodes)
                CheckLease(other);
        }
        else
        {
            CheckLease(node);
        }

        CheckFreshness(node);
    }

    /// <summary>
    /// I18: while a lease is valid, no other node leads a higher term. A suspended host serves no requests, and its core is told of the
    /// stall before it serves any again.
    /// </summary>
    private void CheckLease(CoreNode node)
    {
        if (node.Core is not { } core || node.Clock.IsSuspended)
            return;
        core.Clock = node.Clock.Read(clock);
        if (core.HoldsLease && core.Status.HardState.Term < _highestLed)
            throw new SimulationViolationException(
                "I18", $"{node} holds a lease in term {core.Status.HardState.Term} while term {_highestLed} is led");
    }

    /// <summary>The applied state contains every write that was acknowledged before the time that the core states.</summary>
    private void CheckFreshness(CoreNode node)
    {
        if (node.Core!.StateIsFreshAsOfMs is not { } asOfMs || asOfMs == node.SeenFreshAsOfMs)
            return;
        node.SeenFreshAsOfMs = asOfMs;
        ulong mustHold = ledger.AcknowledgedBefore(node.Clock.TrueTimeOf(asOfMs));
        if (node.Applied < mustHold)
            throw new SimulationViolationException(
                "staleness",
                $"{node} has applied only {node.Applied}, but reports its state as fresh at a time when {mustHold} was "
                + "already acknowledged");
    }
}
