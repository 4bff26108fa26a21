using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;

namespace ReplicatedState.Runtime.Groups;

/// <summary>A leader's entries that make every replica hash its whole state at the same index.</summary>
/// <param name="core">The leader's core.</param>
/// <param name="own">The leader's hashes.</param>
/// <param name="reports">The members' reports.</param>
/// <param name="firstPauseMs">How long the voters get to report, before the first repetition.</param>
internal sealed class StateHashOrders(RaftCore core, OwnHashes own, MemberReports reports, long firstPauseMs)
{
    private long _orderedAtMs;
    private int _repetitions;

    public void Order()
    {
        _repetitions = 0;
        Propose();
    }

    public void OnLeaderChanged() => _repetitions = 0;

    /// <summary>
    /// Orders another hash if a voter, or a suspect learner, is up and hasn't reported the leader's last one: it may have begun behind
    /// that index, or the leader may have failed at a later one. The pauses double, because it may only be slow, and has to hash for every
    /// order.
    /// </summary>
    public void RepeatIfMissed(Configuration members, HashComparison states, long nowMs)
    {
        if (nowMs - _orderedAtMs <= firstPauseMs << Math.Min(_repetitions, 10) || !IsMissed(members, states, nowMs))
            return;
        _repetitions++;
        Propose();
    }

    private bool IsMissed(Configuration members, HashComparison states, long nowMs) => own.State.Index == 0 || members.Members().Any(
        member => member != core.Status.Leader
            && (members.IsVoter(member) || reports.DoubtsItsState(member) || states.Differs(member))
            && reports.IsTrusted(member)
            && reports.IsAround(member, nowMs)
            && reports.Of(member).State.Index != own.State.Index);

    private void Propose()
    {
        _orderedAtMs = core.Clock.MonotonicMs;
        core.Propose([new ProposalData(EntryKind.Tick, Payload.Of(TickPayload.HashState))]);
    }
}
