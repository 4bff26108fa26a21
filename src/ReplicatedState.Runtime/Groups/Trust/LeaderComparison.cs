using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// The leader compares the members' hashes with its own. A member that differs from a majority is told to quarantine itself. A leader that
/// differs from a majority quarantines itself and transfers leadership.
/// </summary>
internal sealed class LeaderComparison(
    NodeContext node,
    ClusterGroup group,
    ClusterView view,
    RaftCore core,
    GroupMachineSlot machine,
    OwnHashes own,
    ReplicaTrust trust,
    DistrustSentences sentences,
    MemberReports reports,
    PeerSender sender,
    Witnesses witnesses,
    StateHashOrders orders,
    HashComparison applied,
    HashComparison states)
{
    private readonly Func<ulong, UInt128?> _ownApplyHash = own.ApplyAt;
    private readonly Func<ulong, UInt128?> _ownStateHash = own.StateAt;
    private readonly Predicate<RaftId> _isTrusted = reports.IsTrusted;
    private readonly Func<RaftId, bool> _doubtsItsState = reports.DoubtsItsState;
    private readonly Predicate<RaftId> _isStranded = witnesses.IsStranded;
    private readonly List<Judgement> _judgements = [];
    private readonly Dictionary<RaftId, (Verdict Verdict, long AtMs)> _told = [];
    private Verdict _noMajority;
    private bool _isLookMissed;

    private bool Leads => core.Role == RaftRole.Leader;

    /// <summary>Records the apply hash that a member sent with its heartbeat response.</summary>
    public void OnClaim(in Message answer)
    {
        if (Leads && answer.Term == core.Status.HardState.Term && answer.Applied.Index > 0)
            applied.Take(answer.From, answer.Applied, answer.SentAtMs);
    }

    /// <summary>Forgets a member's hashes, because its state is being replaced, or was.</summary>
    public void Forget(RaftId member, long nowMs)
    {
        applied.Forget(member, nowMs);
        states.Forget(member, nowMs);
    }

    /// <summary>Whether a member that needs this leader's snapshot may get it. The core asks again after a refusal.</summary>
    public bool MaySend(RaftId member, ulong snapshotIndex)
    {
        bool maySend = trust.MaySend(snapshotIndex);
        if (maySend)
            witnesses.Clear();
        else
            witnesses.OnSnapshotRefused(member);
        return maySend;
    }

    /// <summary>Forgets what was compared, because the term or the leader has changed.</summary>
    public void OnLeaderChanged(RaftId leader)
    {
        applied.Clear();
        states.Clear();
        _told.Clear();
        witnesses.Clear();
        orders.OnLeaderChanged();
        // Members in quarantine report no hashes, so this node couldn't reach the verdict again. Another leader judges anew.
        if (!leader.IsNone && leader != node.Identity.RaftId)
            _noMajority = default;
    }

    /// <summary>Compares what has arrived, and acts on the differences.</summary>
    public void Look(long nowMs)
    {
        _isLookMissed = machine.IsLent;
        if (!Leads || trust.Standing is ReplicaStanding.Quarantined or ReplicaStanding.Proving || machine.Machine is not { } current)
            return;
        Configuration members = core.Status.Configuration;
        applied.Compare(_ownApplyHash, current.AppliedIndex);
        CompareStates(members, nowMs);
        if (TryConclude(HashKind.Apply, members, nowMs)
            && TryConclude(HashKind.State, members, nowMs)
            && TryEndWithoutMajority(members, nowMs))
            ClearSuspicion(members, nowMs);
    }

    /// <summary>Makes up for a comparison that found the machine lent. A busy one is lent at every tick.</summary>
    public void OnMachineBack(long nowMs)
    {
        if (_isLookMissed)
            Look(nowMs);
    }

    /// <summary>Proposes that every replica hashes its state at the same index. Returns null, or why that isn't possible.</summary>
    public string? OrderStateHash()
    {
        if (!Leads)
            return "This node doesn't lead the group.";
        if (machine.HaltReason is { } reason)
            return reason;
        orders.Order();
        return null;
    }

    /// <summary>
    /// The leader's result of the last comparison of whole states; null on other members, and before the first comparison.
    /// </summary>
    public StateComparison? Describe(Configuration members)
    {
        if (!Leads || own.State.Index == 0)
            return null;
        var equal = new List<string>();
        var differing = new List<string>();
        var silent = new List<string>();
        foreach (RaftId member in members.Members())
        {
            bool isEqual = member == node.Identity.RaftId || states.EqualAt(member).Index == own.State.Index;
            (isEqual ? equal : states.Differs(member) || !reports.IsTrusted(member) ? differing : silent).Add(view.NameOf(member));
        }

        return new StateComparison(own.State.Index, own.State.Hash, equal, differing, silent);
    }

    /// <summary>Whether a member has this leader's apply hash at an index or later; null if that isn't known.</summary>
    public bool? Agrees(RaftId member, ulong index)
    {
        if (applied.Differs(member) || !reports.IsTrusted(member))
            return false;
        return applied.EqualAt(member).Index >= index ? true : null;
    }

    private HashComparison ComparisonOf(HashKind hash) => hash == HashKind.Apply ? applied : states;

    /// <summary>
    /// Compares the state hashes that the members have reported with this leader's, at the index at which it has hashed its own state.
    /// </summary>
    private void CompareStates(Configuration members, long nowMs)
    {
        ulong index = own.State.Index;
        if (index == 0)
            return;
        foreach (RaftId member in members.Members())
        {
            HashCheckpoint state = reports.Of(member).State;
            if (!reports.IsTrusted(member) || state.Index != index)
                continue; // a hash of a state that is being replaced doesn't count
            if (states.Differs(member) && state == own.State)
                states.Forget(member, nowMs); // it has restarted, and its replay gave another state
            else if (states.EqualAt(member).Index == 0 && !states.Differs(member))
                states.Take(member, state, nowMs);
        }

        states.Compare(_ownStateHash, index);
    }

    /// <summary>Acts on the differences that were found; false if this leader is in the minority.</summary>
    private bool TryConclude(HashKind hash, Configuration members, long nowMs)
    {
        _judgements.Clear();
        ComparisonOf(hash).Judge(members, _isTrusted, _isStranded, _judgements);
        foreach (Judgement judgement in _judgements)
        {
            if (judgement.Kind != JudgementKind.LeaderInMinority)
                continue;
            trust.Quarantine(
                judgement.Differs.Index, sentences.Minority(new Verdict(group.Id, 0, VerdictKind.Minority, hash, judgement.Differs)));
            // This member agrees with the majority and leads next. It will find the members that don't.
            core.TransferLeadership(judgement.Member);
            return false;
        }

        foreach (Judgement judgement in _judgements)
            ActOn(judgement, hash, members, nowMs);
        if (hash == HashKind.State && _noMajority.At.Index == 0 && IsStateUndecided(members))
            orders.RepeatIfMissed(members, states, nowMs);
        return true;
    }

    /// <summary>A member's doubt may stem from an earlier leader. One that has restarted lacks the hash to check its verdict.</summary>
    private bool IsStateUndecided(Configuration members) => trust is { Standing: ReplicaStanding.Doubted, DoubtOf: HashKind.State }
        || (_judgements.Count > 0 && _judgements.Exists(IsUndecided))
        || members.Members().Any(_doubtsItsState);

    private bool IsUndecided(Judgement judgement) =>
        judgement.Kind == JudgementKind.Undecided || (reports.IsTrusted(judgement.Member) && reports.Of(judgement.Member).State.Index == 0);

    private void ActOn(in Judgement judgement, HashKind hash, Configuration members, long nowMs)
    {
        ReplicaStanding standing = reports.StandingOf(judgement.Member);
        if (standing == ReplicaStanding.Quarantined)
            return;
        var verdict = new Verdict(
            group.Id, core.Status.HardState.Term, VerdictKind.Minority, hash, ComparisonOf(hash).LeadersHashFor(judgement));
        switch (judgement.Kind)
        {
            case JudgementKind.MemberInMinority:
            case JudgementKind.Undecided
                when HasOnlyState(members, hash, judgement.Differs.Index, nowMs) && !MayOutvote(members, hash, judgement.Differs):
                Tell(judgement.Member, verdict, nowMs);
                break;
            case JudgementKind.NoMajority:
                trust.Doubt(verdict, view.NameOf(judgement.Member));
                if (_noMajority.At.Index == 0)
                    _noMajority = verdict with { Kind = VerdictKind.NoMajority };
                break;
            case JudgementKind.Undecided when standing != ReplicaStanding.Proving:
                // A leader in doubt provides no snapshots, so a learner could keep the voters in quarantine.
                if (members.IsVoter(judgement.Member))
                    trust.Doubt(verdict, view.NameOf(judgement.Member));
                Tell(judgement.Member, verdict with { Kind = VerdictKind.Doubt }, nowMs);
                break;
        }
    }

    /// <summary>
    /// Whether all other voters have this leader's hash or take their state from it, as after an operator's choice. None will ever decide.
    /// </summary>
    private bool HasOnlyState(Configuration members, HashKind hash, ulong index, long nowMs) => trust.Standing == ReplicaStanding.Trusted
        && members.Voters.Union(members.OutgoingVoters).All(voter => voter == node.Identity.RaftId
            || reports.IsReinstalled(voter, nowMs)
            || (reports.IsTrusted(voter) && ComparisonOf(hash).EqualAt(voter).Index >= index && !ComparisonOf(hash).Differs(voter)));

    /// <summary>Whether a majority may yet agree on another hash. Then this leader would be the wrong one.</summary>
    private bool MayOutvote(Configuration members, HashKind hash, HashCheckpoint differs) =>
        members.HasQuorum(voter => voter != node.Identity.RaftId && ComparisonOf(hash).MayShare(voter, differs));

    /// <summary>
    /// No majority agrees on a hash: followers quarantine themselves, then the leader. The leader waits until every other voter has
    /// reported a durable quarantine. False once the leader is in quarantine.
    /// </summary>
    private bool TryEndWithoutMajority(Configuration members, long nowMs)
    {
        if (_noMajority.At.Index == 0 && trust.Standing == ReplicaStanding.Doubted && !witnesses.IsAnyLeft(reports, nowMs)
            && !ComparisonOf(trust.DoubtOf).HasMajority(members, trust.DoubtAt, _isTrusted))
            _noMajority = new Verdict(group.Id, 0, VerdictKind.NoMajority, trust.DoubtOf, new HashCheckpoint(trust.DoubtAt, default));
        if (_noMajority.At.Index == 0)
            return true;
        bool haveAllStopped = true;
        foreach (RaftId member in members.Members())
        {
            if (member == node.Identity.RaftId || reports.StandingOf(member) == ReplicaStanding.Quarantined)
                continue;
            haveAllStopped &= !members.IsVoter(member);
            Tell(member, _noMajority with { Term = core.Status.HardState.Term }, nowMs);
        }

        if (haveAllStopped)
            trust.Quarantine(_noMajority.At.Index, sentences.NoMajority(_noMajority));
        return !haveAllStopped;
    }

    /// <summary>Clears the suspicion of members whose hash equals the leader's, and of this leader itself.</summary>
    private void ClearSuspicion(Configuration members, long nowMs)
    {
        if (trust.Standing == ReplicaStanding.Doubted
            && _noMajority.At.Index == 0
            && ComparisonOf(trust.DoubtOf).HasMajority(members, trust.DoubtAt, _isTrusted))
            trust.Clear(trust.DoubtAt);
        if (trust.Standing != ReplicaStanding.Trusted)
            return;
        witnesses.Clear();
        foreach (RaftId member in members.Members())
        {
            ReplicaReport report = reports.Of(member);
            if (report.Standing is not (ReplicaStanding.Doubted or ReplicaStanding.Proving))
                continue;
            HashKind hash = reports.DoubtsItsState(member) ? HashKind.State : HashKind.Apply;
            HashCheckpoint equal = ComparisonOf(hash).EqualAt(member);
            ulong atLeast = report.Standing == ReplicaStanding.Proving ? Math.Max(1, report.Since) : 1;
            if (equal.Index >= atLeast && !ComparisonOf(hash).Differs(member))
                Tell(member, new Verdict(group.Id, core.Status.HardState.Term, VerdictKind.Equal, hash, equal), nowMs);
        }
    }

    private void Tell(RaftId member, in Verdict verdict, long nowMs)
    {
        bool isRepeated = _told.TryGetValue(member, out (Verdict Verdict, long AtMs) last) && last.Verdict == verdict;
        if (isRepeated && nowMs - last.AtMs < node.Options.Raft.HeartbeatIntervalMs)
            return;
        _told[member] = (verdict, nowMs);

        // Until a replica has cleared itself, it is told of each newer index at which it is equal.
        bool isContinued = verdict.Kind == VerdictKind.Equal && last.Verdict with { At = verdict.At } == verdict;
        if (!isRepeated && !isContinued)
            node.Log.Judged(group.Id, group.Name, view.NameOf(member), verdict.Kind, verdict.At.Index);
        sender.TrySend(member, Lane.Control, FrameKind.Verdict, verdict);
    }
}
