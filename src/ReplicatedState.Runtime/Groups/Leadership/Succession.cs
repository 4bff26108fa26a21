using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Transfers this group's leadership: when the node stops, when an operator asks for it, and when another member can serve better.
/// </summary>
internal sealed class Succession(
    NodeContext node, ClusterView view, PeerRegistry peers, RaftCore core, MemberReports reports, ProposalWaiters waiters)
{
    /// <summary>A successor that keeps up within three heartbeats is preferred. One that lags by an election timeout is refused.</summary>
    private readonly ApplyLag _slightLag = new(3L * node.Options.Raft.HeartbeatIntervalMs);
    private readonly ApplyLag _graveLag = new(node.Options.Raft.ElectionTimeoutMaxMs);
    private readonly PriorityWaiver _lastResort = new(4L * node.Options.Raft.ElectionTimeoutMaxMs);
    private long _leadsSinceMs;
    private bool _isLeaving;
    private RaftId _predecessor;

    /// <summary>Why this node began a transfer. The core tells the successor later, and gives up after an election timeout.</summary>
    private (string Reason, long UntilMs)? _begun;

    /// <summary>Whether this node is being removed. As a leader, it would hand over at once.</summary>
    public bool IsBeingRemoved => Leaves(node.Identity.RaftId);

    /// <summary>Where this node's log ended when the leader last changed.</summary>
    public ulong LastIndexAtElection { get; private set; }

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
    public void OnLeaderChanged(RaftId leader, long nowMs)
    {
        if (!leader.IsNone && leader != node.Identity.RaftId)
            _predecessor = leader;
        (_leadsSinceMs, LastIndexAtElection) = (nowMs, core.Status.Last.Index);
        _graveLag.Clear();
        _begun = null;
    }

    /// <summary>A connection has broken. Calls wait during a transfer, so one to a node that has gone ends at once.</summary>
    public void OnUnreachable()
    {
        // A leader that was removed would choose the same target again, and one in quarantine couldn't serve the calls.
        if (!IsConnected(core.Status.TransferTarget) && core.MayLead && core.Status.Configuration.IsVoter(node.Identity.RaftId))
            core.CancelTransfer();
    }

    /// <summary>The core tells a successor to campaign. Without a line in the log, that would look like a lost election.</summary>
    public void OnTransfer(ClusterGroup group, RaftId successor)
    {
        bool ranksHigher = core.ProgressOf(successor)?.Priority > node.Options.Raft.Priority;
        string remark = _begun is { } begun && core.Clock.MonotonicMs <= begun.UntilMs ? $", because {begun.Reason}"
            : ranksHigher ? ", which ranks higher (election.preferred_zones, election.priority)"
            : "";
        node.Log.Transferring(group.Id, group.Name, view.NameOf(successor), remark);
    }

    /// <summary>
    /// Transfers leadership to the closest voter. False if this node doesn't lead (any more), or there is no other voter.
    /// </summary>
    public bool HandOver(string reason) => core.Role == RaftRole.Leader
        && Note(
            StepDownToServing(core.Clock.MonotonicMs) || StepDownToLeastBehind() || StepDown(IsUndrained) || core.StepDown(CanCampaign),
            reason);

    /// <summary>Transfers leadership for a removal. Writes wait each time, so a voter that can't serve is tried ever more rarely.</summary>
    public void HandOverForRemoval(long nowMs)
    {
        const string Reason = "it is to leave the voters";
        if (HasReports(nowMs) && !Note(StepDownToServing(nowMs), Reason) && !_lastResort.Holds(nowMs) && HandOver(Reason))
            _lastResort.OnYield(nowMs);
    }

    /// <summary>
    /// Transfers leadership because the node stops, and returns whether it should wait. The successor may need this node's vote, and
    /// commits the commands that wait here. A candidate waits too: if it wins, it has leadership to transfer.
    /// </summary>
    public bool Leave()
    {
        if (!AnyVoterStays())
            return false;
        if (core.Role != RaftRole.Leader)
            return core.Role == RaftRole.Candidate || (_isLeaving && (core.Status.Leader.IsNone || waiters.Count > 0));

        // A target that is still connected may be campaigning already.
        if (!IsConnected(core.Status.TransferTarget))
            core.CancelTransfer();
        HandOver("it stops"); // a new leader has to hear from a voter first
        return _isLeaving = true;
    }

    /// <summary>Transfers leadership for an operator. Returns null, or why that isn't possible.</summary>
    /// <param name="targetName">The new leader's name; null for the member that is closest.</param>
    /// <param name="mustBeReady">Whether only a voter that is known to serve at once will do.</param>
    /// <param name="isPassing">Whether the refusal may end by itself within a few heartbeats.</param>
    public string? TransferTo(string? targetName, bool mustBeReady, out bool isPassing)
    {
        const string Reason = "an operator asked for it";
        isPassing = false;
        if (core.Role != RaftRole.Leader)
            return "This node doesn't lead the group.";
        if (targetName is null && AnyVoterStays() && !core.Status.Configuration.Voters.Any(IsTrustedSuccessor))
            return "The other voters that answer are halted or in quarantine.";
        if (targetName is null)
            return (mustBeReady ? Note(StepDown(IsReady), Reason) : HandOver(Reason)) ? null : WhyNoSuccessor(out isPassing);
        RaftId target = view.State.MemberNamed(targetName)?.Id ?? RaftId.None;
        if (target.IsNone)
            return $"The cluster has no member '{targetName}'.";
        if (target == node.Identity.RaftId)
            return "This node leads already.";
        if (!core.Status.Configuration.IsVoter(target))
            return $"'{targetName}' is no voter of the group.";
        string? unfit = WhyUnfit(target);
        if ((unfit ?? WhyNotReady(target, mustBeReady)) is { } trouble)
        {
            isPassing = unfit is null or Refusals.Stopping or Refusals.Stalled; // the report of a stop outlasts a quick restart
            return $"'{targetName}' can't take over: {trouble}";
        }

        TransferTo(target, Reason);
        return null;
    }

    /// <summary>Transfers leadership to a voter, whatever it has reported.</summary>
    public void TransferTo(RaftId target, string reason)
    {
        core.TransferLeadership(target);
        Note(isBegun: true, reason);
    }

    /// <summary>Transfers leadership to a voter that is up and trusted, and takes entries if that matters.</summary>
    public bool TransferToFit(string reason, bool mustTakeEntries, long nowMs) =>
        Note(StepDown(voter => IsFit(voter, mustTakeEntries, nowMs)), reason);

    /// <summary>Transfers leadership to a fit voter, if possible not to the last leader, which may have yielded it too.</summary>
    public bool TransferOnward(string reason, long nowMs) =>
        Note(StepDown(voter => voter != _predecessor && _slightLag.KeepsUp(voter) && IsFit(voter, mustTakeEntries: true, nowMs)), reason)
        || TransferToFit(reason, mustTakeEntries: true, nowMs);

    /// <summary>Transfers leadership only to a voter whose binary has a version of a machine. Any other would pass it back.</summary>
    public bool TransferToVersion(string machine, int version, string reason, long nowMs)
    {
        return Note(
            StepDown(voter => HasIt(voter) && IsFit(voter, mustTakeEntries: true, nowMs))
            || StepDown(voter => HasIt(voter) && reports.IsTrusted(voter)),
            reason);

        bool HasIt(RaftId voter) =>
            peers.Find(voter)?.Greeting?.Machines.Any(known => known.Name == machine && known.Version >= version) == true;
    }

    /// <summary>Transfers leadership to a drained voter. It passes leadership back, unless it can see this node's trouble.</summary>
    public bool TransferToDrained(string reason, ulong applied, long nowMs) => Note(
        StepDown(voter => IsFit(voter, mustTakeEntries: false, nowMs) && !IsUndrained(voter) && _graveLag.HasApplied(voter, applied)),
        reason);

    /// <summary>Transfers leadership to a fit voter only if it has applied an index, so that leadership doesn't circle.</summary>
    public bool TransferToApplied(ulong index, string reason, long nowMs) =>
        Note(StepDown(voter => IsFit(voter, mustTakeEntries: true, nowMs) && _graveLag.HasApplied(voter, index)), reason);

    /// <summary>A drained leader still serves, so it transfers leadership only to a voter that would serve as well.</summary>
    public bool TransferWhileDrained(long nowMs) =>
        Note(StepDown(voter => IsFit(voter, mustTakeEntries: true, nowMs) && !_graveLag.Lags(voter) && !Leaves(voter)), "it is drained");

    /// <summary>Whether a majority of the voters is up and takes entries, without this node.</summary>
    public bool OthersCanCommit(long nowMs)
    {
        int storing = 0;
        foreach (RaftId voter in core.Status.Configuration.Voters)
        {
            if (voter != node.Identity.RaftId && reports.IsAround(voter, nowMs) && reports.TakesEntries(voter, nowMs))
                storing++;
        }

        return storing > core.Status.Configuration.Voters.Length / 2;
    }

    private bool Note(bool isBegun, string reason)
    {
        if (isBegun)
            _begun = (reason, core.Clock.MonotonicMs + node.Options.Raft.ElectionTimeoutMaxMs);
        return isBegun;
    }

    private bool StepDownToServing(long nowMs) =>
        StepDown(voter => IsFit(voter, mustTakeEntries: true, nowMs) && !_graveLag.Lags(voter))
        || StepDown(voter => IsFit(voter, mustTakeEntries: false, nowMs) && !IsUndrained(voter) && !_graveLag.Lags(voter));

    /// <summary>Calls wait while a successor gets the log, so it must have at least what this node has applied.</summary>
    private bool StepDownToLeastBehind()
    {
        RaftId best = core.Status.Configuration.Voters
            .Where(voter => voter != node.Identity.RaftId && core.ProgressOf(voter)?.Match >= core.Status.Applied)
            .Where(voter => Stays(voter) && IsFit(voter, mustTakeEntries: true, core.Clock.MonotonicMs))
            .DefaultIfEmpty(RaftId.None)
            .MaxBy(_graveLag.AppliedBy);
        return _graveLag.Lags(best) && core.StepDown(voter => voter == best);
    }

    private bool StepDown(Predicate<RaftId> canLead) =>
        core.StepDown(voter => CanCampaign(voter) && canLead(voter) && _slightLag.KeepsUp(voter))
        || core.StepDown(voter => CanCampaign(voter) && canLead(voter));

    private string WhyNoSuccessor(out bool isPassing)
    {
        string[] obstacles = [.. core.Status.Configuration.Voters
            .Where(voter => voter != node.Identity.RaftId && Stays(voter))
            .Select(voter => $"'{view.NameOf(voter)}' can't take over: "
                + (WhyUnfit(voter) ?? WhyNotReady(voter, mustBeReady: true) ?? "it doesn't answer."))];
        isPassing = obstacles.Length > 0;
        return isPassing ? string.Join(' ', obstacles) : "No other voter is near enough to take over.";
    }

    private bool IsReady(RaftId voter) =>
        IsFit(voter, mustTakeEntries: true, core.Clock.MonotonicMs) && WhyNotReady(voter, mustBeReady: true) is null;

    /// <summary>A new leader knows of no lag until the member has answered a heartbeat.</summary>
    private string? WhyNotReady(RaftId member, bool mustBeReady) =>
        !IsConnected(member) ? "it doesn't answer."
        : _graveLag.Lags(member) || (mustBeReady && !HasReports(core.Clock.MonotonicMs) && !_graveLag.KeepsUp(member))
            ? "it hasn't applied its log, or doesn't answer. Try again when it has caught up."
        : null;

    private bool Leaves(RaftId voter) =>
        view.State.Members.TryGetValue(voter, out Member? member) && member.Standing == MemberStanding.Leaving;

    private bool IsConnected(RaftId member) => peers.Find(member) is { IsConnected: true };

    /// <summary>The core counts a voter as active for up to an election timeout after it has gone.</summary>
    private bool Stays(RaftId voter) => IsConnected(voter) && RefusalOf(voter) != RefusalKind.Stopping;

    /// <summary>A stalled voter would enter a term that it can't store. It then answers no heartbeats, which a majority may need.</summary>
    private bool CanCampaign(RaftId voter) => Stays(voter) && RefusalOf(voter) != RefusalKind.Stalled;

    private RefusalKind RefusalOf(RaftId member) => reports.RefusalKindOf(member, core.Clock.MonotonicMs);

    private bool AnyVoterStays()
    {
        foreach (RaftId voter in core.Status.Configuration.Voters)
        {
            if (voter != node.Identity.RaftId && Stays(voter))
                return true;
        }

        return false;
    }

    private bool IsTrustedSuccessor(RaftId voter) => voter != node.Identity.RaftId && Stays(voter) && reports.IsTrusted(voter);

    private bool IsUndrained(RaftId voter) => RefusalOf(voter) != RefusalKind.Drained;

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
        return reports.StandingOf(member) == ReplicaStanding.Trusted ? null : "its state isn't trusted.";
    }
}
