using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// A leader's comparison of its members' hashes with its own. A majority of the voters decides which hash is right. Valid for one term;
/// owned by the group's shard.
/// </summary>
/// <remarks>
/// The hash of a majority of the voters is right, no matter which node leads. In a joint configuration, both majorities must have it. The
/// hash of a member that is known to be wrong, or isn't yet known to be right again, doesn't count, but the member still counts in the
/// number of voters. Only hashes of the same index are compared.
/// </remarks>
internal sealed class HashComparison(RaftId self)
{
    private readonly Dictionary<RaftId, HashClaims> _members = [];

    /// <summary>Takes a member's hash.</summary>
    public void Take(RaftId member, in HashCheckpoint claim, long answersSentAtMs) => Of(member).Take(claim, answersSentAtMs);

    /// <summary>Forgets a member's hashes, because its state is being replaced, or was.</summary>
    public void Forget(RaftId member, long nowMs) => Of(member).Forget(nowMs);

    /// <summary>Forgets everything, because the term has changed.</summary>
    public void Clear() => _members.Clear();

    /// <summary>The highest index at which a member's hash was equal; default if there is none.</summary>
    public HashCheckpoint EqualAt(RaftId member) => _members.TryGetValue(member, out HashClaims? claims) ? claims.Equal : default;

    /// <summary>Whether a member has a hash that differs.</summary>
    public bool Differs(RaftId member) => _members.TryGetValue(member, out HashClaims? claims) && claims.Differing.Length > 0;

    /// <summary>The leader's hash where a judgement has found a difference.</summary>
    public HashCheckpoint LeadersHashFor(in Judgement judgement) =>
        judgement.Differs with { Hash = Of(judgement.Member).LeadersHashAt(judgement.Differs.Index) };

    /// <summary>Compares the members' waiting hashes with the leader's own.</summary>
    public void Compare(Func<ulong, UInt128?> own, ulong applied)
    {
        foreach (HashClaims claims in _members.Values)
            claims.Compare(own, applied);
    }

    /// <summary>Whether a majority of the voters is known to have the leader's hash at an index.</summary>
    public bool HasMajority(Configuration members, ulong index, Predicate<RaftId> isTrusted)
    {
        bool Supports(RaftId voter) => voter == self || (isTrusted(voter) && EqualAt(voter).Index >= index);
        return members.HasQuorum(Supports);
    }

    /// <summary>Adds a judgement for every member that differs from the leader.</summary>
    public void Judge(Configuration members, Predicate<RaftId> isTrusted, Predicate<RaftId> isStranded, List<Judgement> into)
    {
        foreach (RaftId member in members.Members())
        {
            if (!_members.TryGetValue(member, out HashClaims? claims) || claims.Differing.IsEmpty)
                continue;
            Judgement best = default;
            foreach (HashCheckpoint differs in claims.Differing)
            {
                var judgement = new Judgement(Judge(members, member, differs, isTrusted, isStranded), member, differs);
                bool isDecided = judgement.Kind is JudgementKind.MemberInMinority or JudgementKind.LeaderInMinority;
                if (isDecided || judgement.Kind > best.Kind)
                    best = judgement;
                if (isDecided)
                    break;
            }

            into.Add(best);
        }
    }

    /// <summary>Whether a member has reported a hash that the leader doesn't have, or may yet do so.</summary>
    public bool MayShare(RaftId member, HashCheckpoint differs) => HasSaid(member, differs) || IsSilent(member, differs.Index);

    private JudgementKind Judge(
        Configuration members, RaftId member, HashCheckpoint differs, Predicate<RaftId> isTrusted, Predicate<RaftId> isStranded)
    {
        if (HasMajority(members, differs.Index, isTrusted))
            return JudgementKind.MemberInMinority;
        if (!isTrusted(member) || !members.IsVoter(member))
            return JudgementKind.Undecided;
        bool Sides(RaftId voter) => voter != self && isTrusted(voter) && HasSaid(voter, differs);
        if (members.HasQuorum(Sides))
            return JudgementKind.LeaderInMinority;
        foreach (RaftId voter in members.Voters.Union(members.OutgoingVoters))
        {
            if (voter != self && isTrusted(voter) && !isStranded(voter) && IsSilent(voter, differs.Index))
                return JudgementKind.Undecided;
        }

        return JudgementKind.NoMajority;
    }

    private bool IsSilent(RaftId voter, ulong index) => EqualAt(voter).Index < index && !HasSaidAnything(voter, index);

    private bool HasSaid(RaftId voter, HashCheckpoint what) =>
        _members.TryGetValue(voter, out HashClaims? claims) && claims.Differing.Contains(what);

    private bool HasSaidAnything(RaftId voter, ulong index)
    {
        if (!_members.TryGetValue(voter, out HashClaims? claims))
            return false;
        foreach (HashCheckpoint differing in claims.Differing)
        {
            if (differing.Index == index)
                return true;
        }

        return false;
    }

    private HashClaims Of(RaftId member)
    {
        if (!_members.TryGetValue(member, out HashClaims? claims))
            _members.Add(member, claims = new HashClaims());
        return claims;
    }
}
