using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Tells which members lag in applying. Such a member may have the whole log, but as the leader it would answer nothing until it has
/// caught up.
/// </summary>
/// <param name="graceMs">How long after this replica the others may apply an entry, at least.</param>
internal sealed class ApplyLag(long graceMs)
{
    private readonly Dictionary<RaftId, (ulong Last, ulong Before)> _claimed = [];
    private (ulong Applied, long AtMs) _sample;
    private ulong _expected;

    /// <summary>Notes the index in a member's answer to a heartbeat. Every second one is its last applied index.</summary>
    public void OnClaim(RaftId member, ulong index) => _claimed[member] = (index, _claimed.GetValueOrDefault(member).Last);

    /// <summary>Notes what this replica has applied. After the grace period it is expected of the others.</summary>
    public void Look(ulong applied, long nowMs)
    {
        if (nowMs - _sample.AtMs >= graceMs)
            (_expected, _sample) = (_sample.Applied, (applied, nowMs));
    }

    /// <summary>Whether a member is known to keep up.</summary>
    public bool KeepsUp(RaftId member) => HasApplied(member, _expected);

    /// <summary>Whether a member is known to have applied an index.</summary>
    public bool HasApplied(RaftId member, ulong index) => _claimed.ContainsKey(member) && AppliedBy(member) >= index;

    /// <summary>The index that a member is known to have applied; 0 if it hasn't answered.</summary>
    public ulong AppliedBy(RaftId member) => _claimed.TryGetValue(member, out var claim) ? Math.Max(claim.Last, claim.Before) : 0;

    /// <summary>Whether a member is known to lag.</summary>
    public bool Lags(RaftId member) => _claimed.ContainsKey(member) && !KeepsUp(member);

    /// <summary>Forgets the members' answers, which only a leader gets.</summary>
    public void Clear() => _claimed.Clear();
}
