using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Transfers this group's leadership: when the node stops, when an operator asks for it, and when another member can serve better.
/// </summary>
internal sealed class Succession(NodeContext node, ClusterView view, RaftCore core, MemberReports reports)
{
    /// <summary>What a drained member reports as its refusal. Leaders of every release refuse a transfer to a member with one.</summary>
    public const string Drained = "it is drained (rsctl node undrain ends that).";

    /// <summary>The one refusal of a transfer that passes by itself.</summary>
    public const string StillApplying = "it is still applying its log, and would answer no calls. Try again when it has caught up.";

    /// <summary>A successor that keeps up within three heartbeats is preferred. One that lags by an election timeout is refused.</summary>
    private readonly ApplyLag _slightLag = new(3L * node.Options.Raft.HeartbeatIntervalMs);
    private readonly ApplyLag _graveLag = new(node.Options.Raft.ElectionTimeoutMaxMs);
    private long _leadsSinceMs;

    /// <inheritdoc cref="ApplyLag.OnClaim"/>
    public void OnClaim(RaftId member, ulong index)
    {
        _slightLag.OnClaim(member, index);
        _graveLag.OnClaim(member, index);
    }

    /// <inheritdoc cref="ApplyLag.Look"/>
    public void Look(ulong applied, long nowMs)
    {
        _slightLag.Look(applied, nowMs);
        _graveLag.Look(applied, nowMs);
    }

    /// <summary>Whether this node has led long enough for the members that are up to have reported.</summary>
    public bool HasReports(long nowMs) => nowMs - _leadsSinceMs >= node.Options.Raft.ElectionTimeoutMinMs;

    /// <summary>The role or the leader has changed.</summary>
    public void OnLeaderChanged(long nowMs)
    {
        _leadsSinceMs = nowMs;
        _graveLag.Clear();
    }

    /// <summary>The core tells a successor to campaign. Without a line in the log, that would look like a lost election.</summary>
    public void OnTransfer(ClusterGroup group, RaftId successor)
    {
        bool ranksHigher = core.ProgressOf(successor)?.Priority > node.Options.Raft.Priority;
        string remark = ranksHigher ? ", which ranks higher (election.preferred_zones, election.priority)" : "";
        node.Log.Transferring(group.Id, group.Name, view.NameOf(successor), remark);
    }

    /// <summary>
    /// Transfers leadership to the closest voter. False if this node doesn't lead (any more), or there is no other voter.
    /// </summary>
    public bool HandOver() => core.Role == RaftRole.Leader && TransferTo(null) is null;

    /// <summary>Transfers leadership. Returns null, or why that isn't possible.</summary>
    /// <param name="targetName">The new leader's name; null for the member that is closest.</param>
    public string? TransferTo(string? targetName)
    {
        if (core.Role != RaftRole.Leader)
            return "This node doesn't lead the group.";
        if (targetName is null)
            return StepDown(IsUndrained) || core.StepDown() ? null : "No other voter is near enough to take over.";
        RaftId target = view.State.MemberNamed(targetName)?.Id ?? RaftId.None;
        if (target.IsNone)
            return $"The cluster has no member '{targetName}'.";
        if (target == node.Identity.RaftId)
            return "This node leads already.";
        if (!core.Status.Configuration.IsVoter(target))
            return $"'{targetName}' is no voter of the group.";
        if (WhyUnfit(target) is { } trouble)
            return $"'{targetName}' can't take over: {trouble}";
        core.TransferLeadership(target);
        return null;
    }

    /// <summary>Transfers leadership to a voter that is up and trusted, and takes entries if that matters.</summary>
    public void TransferToFit(bool mustTakeEntries, long nowMs) => StepDown(voter => IsFit(voter, mustTakeEntries, nowMs));

    private bool StepDown(Predicate<RaftId> canLead) =>
        core.StepDown(voter => canLead(voter) && _slightLag.KeepsUp(voter)) || core.StepDown(canLead);

    private bool IsUndrained(RaftId voter) => reports.RefusalOf(voter, core.Clock.MonotonicMs) != Drained;

    private bool IsFit(RaftId voter, bool mustTakeEntries, long nowMs) =>
        reports.StandingOf(voter) == ReplicaStanding.Trusted
        && reports.IsAround(voter, nowMs)
        && !(mustTakeEntries && reports.RefusalOf(voter, nowMs) is not null);

    /// <summary>
    /// Why a member can't take over: it would win no election, or answer no calls as the leader. Writes wait during a transfer, so a
    /// transfer that would fail isn't tried.
    /// </summary>
    private string? WhyUnfit(RaftId member)
    {
        long now = core.Clock.MonotonicMs;
        if (HasReports(now)
            && !reports.IsAround(member, now)
            && core.ProgressOf(member) is not { RecentlyActive: true })
            return "it doesn't answer.";
        if (reports.RefusalOf(member, now) is { } refusal)
            return refusal;
        if (reports.StandingOf(member) != ReplicaStanding.Trusted)
            return "its state isn't trusted.";
        return _graveLag.Lags(member) ? StillApplying : null;
    }
}
