using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Tells which members lag in applying. Such a member may have the whole log, but as the leader it would answer nothing until it has
/// caught up.
/// </summary>
internal sealed class ApplyLag(int heartbeatMs)
{
    /// <summary>A member names its last applied index in every second answer to a heartbeat.</summary>
    private const int HeartbeatsBehind = 3;

    private readonly Dictionary<RaftId, (ulong Last, ulong Before)> _claimed = [];
    private (ulong Applied, long AtMs) _sample;
    private ulong _expected;

    /// <summary>Notes the index in a member's answer to a heartbeat.</summary>
    public void OnClaim(RaftId member, ulong index) => _claimed[member] = (index, _claimed.GetValueOrDefault(member).Last);

    /// <summary>Notes what this replica has applied. A few heartbeats later it is expected of the others.</summary>
    public void Look(ulong applied, long nowMs)
    {
        if (nowMs - _sample.AtMs >= HeartbeatsBehind * (long)heartbeatMs)
            (_expected, _sample) = (_sample.Applied, (applied, nowMs));
    }

    /// <summary>Whether a member is known to keep up.</summary>
    public bool KeepsUp(RaftId member) => _claimed.TryGetValue(member, out var claim) && Math.Max(claim.Last, claim.Before) >= _expected;
}
