using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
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
internal sealed class LeaderComparison
{
    private readonly NodeContext _node;
    private readonly ClusterGroup _group;
    private readonly ClusterView _view;
    private readonly RaftCore _core;
    private readonly GroupMachineSlot _machine;
    private readonly OwnHashes _own;
    private readonly ReplicaTrust _trust;
    private readonly DistrustSentences _sentences;
    private readonly MemberReports _reports;
    private readonly PeerSender _sender;
    private readonly HashComparison _applied;
    private readonly HashComparison _states;
    private readonly Func<ulong, UInt128?> _ownApplyHash;
    private readonly Func<ulong, UInt128?> _ownStateHash;
    private readonly Predicate<RaftId> _isTrusted;
    private readonly List<Judgement> _judgements = [];
    private readonly Dictionary<RaftId, (Verdict Verdict, long AtMs)> _told = [];
    private Verdict _noMajority;
    private long _stateOrderedAtMs;
    private bool _isLookMissed;

    public LeaderComparison(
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
        HashComparison applied,
        HashComparison states)
    {
        _node = node;
        _group = group;
        _view = view;
        _core = core;
        _machine = machine;
        _own = own;
        _trust = trust;
        _sentences = sentences;
        _reports = reports;
        _sender = sender;
        _applied = applied;
        _states = states;
        _ownApplyHash = own.ApplyAt;
        _ownStateHash = own.StateAt;
        _isTrusted = reports.IsTrusted;
    }

    private bool Leads => _core.Role == RaftRole.Leader;

    /// <summary>Records the apply hash that a member sent with its heartbeat response.</summary>
    public void OnClaim(in Message answer)
    {
        if (Leads && answer.Term == _core.Status.HardState.Term && answer.Applied.Index > 0)
            _applied.Take(answer.From, answer.Applied, answer.SentAtMs);
    }

    /// <summary>Forgets a member's hashes, because its state is being replaced, or was.</summary>
    public void Forget(RaftId member, long nowMs)
    {
        _applied.Forget(member, nowMs);
        _states.Forget(member, nowMs);
    }

    /// <summary>Forgets what was compared, because the term or the leader has changed.</summary>
    public void OnLeaderChanged(RaftId leader)
    {
        _applied.Clear();
        _states.Clear();
        _told.Clear();
        // Members in quarantine report no hashes, so this node couldn't reach the verdict again. Another leader judges anew.
        if (!leader.IsNone && leader != _node.Identity.RaftId)
            _noMajority = default;
    }

    /// <summary>Compares what has arrived, and acts on the differences.</summary>
    public void Look(long nowMs)
    {
        _isLookMissed = _machine.IsLent;
        if (!Leads || _trust.Standing is ReplicaStanding.Quarantined or ReplicaStanding.Proving || _machine.Machine is not { } machine)
            return;
        Configuration members = _core.Status.Configuration;
        _applied.Compare(_ownApplyHash, machine.AppliedIndex);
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
        if (_machine.HaltReason is { } reason)
            return reason;
        ProposeStateHash();
        return null;
    }

    /// <summary>
    /// The leader's result of the last comparison of whole states; null on other members, and before the first comparison.
    /// </summary>
    public StateComparison? Describe(Configuration members)
    {
        if (!Leads || _own.State.Index == 0)
            return null;
        var equal = new List<string>();
        var differing = new List<string>();
        var silent = new List<string>();
        foreach (RaftId member in members.Members())
        {
            bool isEqual = member == _node.Identity.RaftId || _states.EqualAt(member).Index == _own.State.Index;
            (isEqual ? equal : _states.Differs(member) || !_isTrusted(member) ? differing : silent).Add(_view.NameOf(member));
        }

        return new StateComparison(_own.State.Index, _own.State.Hash, equal, differing, silent);
    }

    /// <summary>Whether a member has this leader's apply hash at an index or later; null if that isn't known.</summary>
    public bool? Agrees(RaftId member, ulong index)
    {
        if (_applied.Differs(member) || !_isTrusted(member))
            return false;
        return _applied.EqualAt(member).Index >= index ? true : null;
    }

    private HashComparison ComparisonOf(HashKind hash) => hash == HashKind.Apply ? _applied : _states;

    private void ProposeStateHash()
    {
        _stateOrderedAtMs = _core.Clock.MonotonicMs;
        _core.Propose([new ProposalData(EntryKind.Tick, Payload.Of(TickPayload.HashState))]);
    }

    /// <summary>
    /// Compares the state hashes that the members have reported with this leader's, at the index at which it has hashed its own state.
    /// </summary>
    private void CompareStates(Configuration members, long nowMs)
    {
        ulong index = _own.State.Index;
        if (index == 0)
            return;
        foreach (RaftId member in members.Members())
        {
            HashCheckpoint state = _reports.Of(member).State;
            // A hash of a state that is being replaced doesn't count.
            if (_isTrusted(member) && state.Index == index && _states.EqualAt(member).Index == 0 && !_states.Differs(member))
                _states.Take(member, state, nowMs);
        }

        _states.Compare(_ownStateHash, index);
    }

    /// <summary>Acts on the differences that were found; false if this leader is in the minority.</summary>
    private bool TryConclude(HashKind hash, Configuration members, long nowMs)
    {
        _judgements.Clear();
        ComparisonOf(hash).Judge(members, _isTrusted, _judgements);
        foreach (Judgement judgement in _judgements)
        {
            if (judgement.Kind != JudgementKind.LeaderInMinority)
                continue;
            _trust.Quarantine(
                judgement.Differs.Index, _sentences.Minority(new Verdict(_group.Id, 0, VerdictKind.Minority, hash, judgement.Differs)));
            // This member agrees with the majority and leads next. It will find the members that don't.
            _core.TransferLeadership(judgement.Member);
            return false;
        }

        foreach (Judgement judgement in _judgements)
            ActOn(judgement, hash, nowMs);
        return true;
    }

    private void ActOn(in Judgement judgement, HashKind hash, long nowMs)
    {
        ReplicaStanding standing = _reports.StandingOf(judgement.Member);
        if (standing == ReplicaStanding.Quarantined || _own.At(hash, judgement.Differs.Index) is not { } own)
            return;
        var verdict = new Verdict(
            _group.Id, _core.Status.HardState.Term, VerdictKind.Minority, hash, new HashCheckpoint(judgement.Differs.Index, own));
        switch (judgement.Kind)
        {
            case JudgementKind.MemberInMinority:
                Tell(judgement.Member, verdict, nowMs);
                break;
            case JudgementKind.NoMajority:
                _trust.Doubt(verdict, _view.NameOf(judgement.Member));
                if (_noMajority.At.Index == 0)
                    _noMajority = verdict with { Kind = VerdictKind.NoMajority };
                break;
            case JudgementKind.Undecided when standing != ReplicaStanding.Proving:
                _trust.Doubt(verdict, _view.NameOf(judgement.Member));
                Tell(judgement.Member, verdict with { Kind = VerdictKind.Doubt }, nowMs);
                break;
        }
    }

    /// <summary>
    /// No majority agrees on a hash: followers quarantine themselves, then the leader. The leader waits until every other voter has
    /// reported a durable quarantine. False once the leader is in quarantine.
    /// </summary>
    private bool TryEndWithoutMajority(Configuration members, long nowMs)
    {
        if (_noMajority.At.Index == 0)
            return true;
        bool haveAllStopped = true;
        foreach (RaftId member in members.Members())
        {
            if (member == _node.Identity.RaftId || !members.IsVoter(member) || _reports.StandingOf(member) == ReplicaStanding.Quarantined)
                continue;
            haveAllStopped = false;
            Tell(member, _noMajority with { Term = _core.Status.HardState.Term }, nowMs);
        }

        if (haveAllStopped)
            _trust.Quarantine(_noMajority.At.Index, _sentences.NoMajority(_noMajority));
        return !haveAllStopped;
    }

    /// <summary>Clears the suspicion of members whose hash equals the leader's, and of this leader itself.</summary>
    private void ClearSuspicion(Configuration members, long nowMs)
    {
        if (_trust.Standing == ReplicaStanding.Doubted && _noMajority.At.Index == 0)
            ClearOwnSuspicion(members, nowMs);
        if (_trust.Standing != ReplicaStanding.Trusted)
            return;
        foreach (RaftId member in members.Members())
        {
            ReplicaReport report = _reports.Of(member);
            if (report.Standing is not (ReplicaStanding.Doubted or ReplicaStanding.Proving))
                continue;
            HashKind hash = report is { Standing: ReplicaStanding.Doubted, Since: (ulong)HashKind.State } ? HashKind.State : HashKind.Apply;
            HashCheckpoint equal = ComparisonOf(hash).EqualAt(member);
            ulong atLeast = report.Standing == ReplicaStanding.Proving ? Math.Max(1, report.Since) : 1;
            if (equal.Index >= atLeast && !ComparisonOf(hash).Differs(member))
                Tell(member, new Verdict(_group.Id, _core.Status.HardState.Term, VerdictKind.Equal, hash, equal), nowMs);
        }
    }

    private void ClearOwnSuspicion(Configuration members, long nowMs)
    {
        if (ComparisonOf(_trust.DoubtOf).HasMajority(members, _trust.DoubtAt, _isTrusted))
            _trust.Clear(_trust.DoubtAt);
        else if (_trust.DoubtOf == HashKind.State && nowMs - _stateOrderedAtMs > 2L * _node.Options.Raft.ElectionTimeoutMaxMs)
            ProposeStateHash(); // a member that was away may have missed this index, but can report a hash for a new one
    }

    private void Tell(RaftId member, in Verdict verdict, long nowMs)
    {
        bool isRepeated = _told.TryGetValue(member, out (Verdict Verdict, long AtMs) last) && last.Verdict == verdict;
        if (isRepeated && nowMs - last.AtMs < _node.Options.Raft.HeartbeatIntervalMs)
            return;
        _told[member] = (verdict, nowMs);
        if (!isRepeated)
            _node.Log.Judged(_group.Id, _group.Name, _view.NameOf(member), verdict.Kind, verdict.At.Index);
        _sender.TrySend(member, Lane.Control, FrameKind.Verdict, verdict);
    }
}
