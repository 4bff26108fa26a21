using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>What the other members have reported to this leader about themselves, and which of them are up.</summary>
/// <param name="freshMs">
/// How long a refusal, a reinstall, a wish for a confirmation and a sign of life count. A member repeats the first three, and a member that
/// is up answers heartbeats.
/// </param>
internal sealed class MemberReports(long freshMs)
{
    private readonly Dictionary<RaftId, (ReplicaReport Report, long AtMs)> _reports = [];
    private readonly Dictionary<RaftId, long> _seenAtMs = [];

    /// <summary>The refusal of a voter without space, if the other voters that are up are no majority; otherwise null.</summary>
    public string? LackOfSpace { get; private set; }

    /// <summary>Records a member's report.</summary>
    public void Take(RaftId from, in ReplicaReport report, long nowMs)
    {
        // Earlier releases report a repeated quarantine like this until it is durable, and the hashes of a member in doubt would count.
        bool isWrongAgain = StandingOf(from) == ReplicaStanding.Proving && report is { Standing: ReplicaStanding.Doubted, Since: 0 };
        _reports[from] = (isWrongAgain ? report with { Standing = ReplicaStanding.Proving } : report, nowMs);
    }

    /// <summary>Forgets everything, because the term or the leader has changed and every member reports anew.</summary>
    public void Clear()
    {
        _reports.Clear();
        _seenAtMs.Clear();
        LackOfSpace = null;
    }

    /// <summary>
    /// Records which members the core has heard from. The core clears its own marks with each quorum check, so they are read often and kept
    /// here.
    /// </summary>
    public void Update(RaftCore core, long nowMs)
    {
        if (core.Role != RaftRole.Leader)
            return;
        foreach (RaftId member in core.Status.Configuration.Members())
        {
            if (core.ProgressOf(member) is { RecentlyActive: true })
                _seenAtMs[member] = nowMs;
        }

        LackOfSpace = FindLackOfSpace(core.Status, nowMs);
    }

    /// <summary>Records a sign of life that didn't pass the core.</summary>
    public void OnHeard(RaftId member, long atMs) => _seenAtMs[member] = Math.Max(_seenAtMs.GetValueOrDefault(member), atMs);

    /// <summary>Whether a member was heard from recently.</summary>
    public bool IsAround(RaftId member, long nowMs) => _seenAtMs.TryGetValue(member, out long at) && nowMs - at < freshMs;

    /// <summary>For how many milliseconds a member has been silent; null if it wasn't heard from in this term.</summary>
    public long? SilenceOf(RaftId member, long nowMs) => _seenAtMs.TryGetValue(member, out long at) ? nowMs - at : null;

    /// <summary>The index of a member's newest snapshot; 0 if it has reported none.</summary>
    public ulong SnapshotIndexOf(RaftId member) =>
        _reports.TryGetValue(member, out (ReplicaReport Report, long) heard) ? heard.Report.SnapshotIndex : 0;

    /// <summary>A member's last report in this term; default if there is none.</summary>
    public ReplicaReport Of(RaftId member) => _reports.TryGetValue(member, out (ReplicaReport Report, long) heard) ? heard.Report : default;

    /// <summary>The standing of a member's state, as the member last reported it.</summary>
    public ReplicaStanding StandingOf(RaftId member) => Of(member).Standing;

    /// <summary>Whether a member's hashes count: it isn't known to be wrong, and isn't waiting to be found right again.</summary>
    public bool IsTrusted(RaftId member) => StandingOf(member) is ReplicaStanding.Trusted or ReplicaStanding.Doubted;

    /// <summary>Whether a member answers nothing because of the hash of its whole state.</summary>
    public bool DoubtsItsState(RaftId member) => Of(member) is { Standing: ReplicaStanding.Doubted, Since: (ulong)HashKind.State };

    /// <summary>
    /// Whether a member takes its state from the leader, so that it can't contradict the leader. One that is only halted asks for no
    /// snapshot, and may return with a state of its own.
    /// </summary>
    public bool IsReinstalled(RaftId member, long nowMs) =>
        FreshOf(member, nowMs) is { Standing: ReplicaStanding.Proving } || AwaitsSnapshot(member, nowMs);

    /// <summary>Whether a member has no usable state, and has asked for the leader's.</summary>
    public bool AwaitsSnapshot(RaftId member, long nowMs) =>
        FreshOf(member, nowMs) is { Standing: ReplicaStanding.Quarantined, Since: > 0 };

    /// <summary>The index of a snapshot that a member has saved and wants confirmed; 0 if there is none.</summary>
    public ulong AwaitedBy(RaftId member, long nowMs) =>
        FreshOf(member, nowMs) is { Standing: ReplicaStanding.Trusted } report ? report.Since : 0;

    /// <summary>Why a member takes no entries or no leadership; null if it takes both, as far as known.</summary>
    public string? RefusalOf(RaftId member, long nowMs) => FreshOf(member, nowMs) is { Refusal.Length: > 0 } report ? report.Refusal : null;

    /// <summary>The kind of <see cref="RefusalOf"/>.</summary>
    public RefusalKind RefusalKindOf(RaftId member, long nowMs) => Refusals.KindOf(RefusalOf(member, nowMs));

    /// <summary>Whether a member can be counted on to store entries, as far as it has reported.</summary>
    public bool TakesEntries(RaftId member, long nowMs) => RefusalKindOf(member, nowMs) is RefusalKind.None or RefusalKind.Drained;

    /// <summary>Whether a member refuses entries because its disk is nearly full.</summary>
    public bool LacksSpace(RaftId member, long nowMs) => RefusalKindOf(member, nowMs) == RefusalKind.LowSpace;

    private string? FindLackOfSpace(in CoreStatus status, long nowMs)
    {
        string? lack = null;
        int storing = 0;
        foreach (RaftId voter in status.Configuration.Voters)
        {
            if (LacksSpace(voter, nowMs))
                lack ??= RefusalOf(voter, nowMs);
            else if (voter == status.Leader || IsAround(voter, nowMs))
                storing++;
        }

        return storing > status.Configuration.Voters.Length / 2 ? null : lack;
    }

    private ReplicaReport? FreshOf(RaftId member, long nowMs) =>
        _reports.TryGetValue(member, out (ReplicaReport Report, long AtMs) heard) && nowMs - heard.AtMs < freshMs ? heard.Report : null;
}
