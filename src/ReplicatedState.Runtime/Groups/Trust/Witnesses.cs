using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Which voters may still report a hash, so that a leader's verdict waits for them.</summary>
/// <param name="core">The leader's core.</param>
/// <param name="patienceMs">How long a refused voter is waited for: a new leader may yet learn that its snapshot is confirmed.</param>
internal sealed class Witnesses(RaftCore core, long patienceMs)
{
    private readonly Dictionary<RaftId, (long FirstMs, long LastMs)> _refusals = [];

    /// <summary>Records that a member needs a snapshot which this leader must not send. The core keeps asking while it does.</summary>
    public void OnSnapshotRefused(RaftId member)
    {
        long nowMs = core.Clock.MonotonicMs;
        _refusals[member] = (FirstRefusalOf(member) ?? nowMs, nowMs);
    }

    /// <summary>Whether a voter can't catch up while the leader is in doubt. Waiting for it would halt the group for good.</summary>
    public bool IsStranded(RaftId voter) => _refusals.GetValueOrDefault(voter).LastMs - FirstRefusalOf(voter) > patienceMs;

    /// <summary>False if every other voter waits for this leader's state, which a leader in doubt doesn't give.</summary>
    public bool IsAnyLeft(MemberReports reports, long nowMs)
    {
        CoreStatus status = core.Status;
        return status.Configuration.Voters.Union(status.Configuration.OutgoingVoters)
            .Any(voter => voter != status.Leader && !reports.IsReinstalled(voter, nowMs) && !IsStranded(voter));
    }

    /// <summary>Forgets the refusals, because the doubt or the term has ended.</summary>
    public void Clear() => _refusals.Clear();

    /// <summary>When the refusals began; null if they don't go on.</summary>
    private long? FirstRefusalOf(RaftId member) =>
        _refusals.TryGetValue(member, out (long FirstMs, long LastMs) refused) && core.Clock.MonotonicMs - refused.LastMs <= patienceMs
            ? refused.FirstMs
            : null;
}
