using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Persistence;
using ReplicatedState.Runtime.Space;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Gives leadership up when this node can't serve the group: its disk stalls or is nearly full, its machine hangs, is halted, outdated or
/// not restored yet, its thread pool starves, or it is drained. Takes it over from a leader whose release can't know that.
/// </summary>
/// <remarks>A leader first waits for an election timeout, in which other members that can't serve either report that.</remarks>
internal sealed class Yielding(
    NodeContext node,
    ClusterGroup group,
    RaftCore core,
    GroupMachineSlot machine,
    GroupVersions versions,
    DiskSpace space,
    StorageWorker storage,
    PeerRegistry peers,
    Succession succession,
    MachineLoans loans,
    SnapshotInstallation installation,
    CommitWatch commits,
    CatchingUp catchingUp,
    Defeats defeats)
{
    /// <summary>Callers have given up by then, so they don't repeat a query that never ends on the next leader.</summary>
    private const long CallMsMax = 30_000;

    private const string DiskIsFull = "its disk is nearly full";
    private const string DiskStalls = "its disk stalls";
    private readonly PriorityWaiver _waiver = new(4L * node.Options.Raft.ElectionTimeoutMaxMs);
    private long _suspendedUntilMs = long.MinValue;
    private long _nextWhereHungMs = long.MaxValue;
    private bool _hungAsFollower;
    private long _nextWhereStalledMs = long.MaxValue;
    private ulong _durable;
    private long _nextForSpaceMs = long.MaxValue;
    private long _nextWhereHaltedMs = long.MaxValue;
    private long _nextWhileRestoringMs = long.MaxValue;
    private long _nextWithoutVersionMs;
    private long _nextWhereDrainedMs;
    private long _takeOverAtMs = long.MaxValue;

    private bool LacksVersion => versions.OfBinary != 0 && versions.OfBinary < versions.Ordered;

    private bool Hangs => loans.CallMs > CallMsMax || node.IsStarved;

    /// <summary>Checks all reasons.</summary>
    public void Look(long nowMs)
    {
        // Only with a priority, because a waiver keeps the group awake.
        bool forfeits = node.Options.Raft.Priority > 0 && (IsSuspended(nowMs) || succession.IsBeingRemoved || commits.HasResigned(nowMs));

        // Otherwise the leader would hand leadership to a preferred voter that has just yielded it, or that still replays its log.
        core.WaivesPriority = node.IsDrained || space.IsLow || storage.IsStalled || machine.HaltReason is not null || Hangs || LacksVersion
            || !catchingUp.KeepsUp(node.Options.Raft.ElectionTimeoutMinMs) || forfeits;
        // A new leader confirms no reads until a majority has stored its first entry. Without such a majority, this one is of more use.
        if (IsDue(space.IsLow, ref _nextForSpaceMs, nowMs) && succession.OthersCanCommit(nowMs)
            && !succession.TransferToFit(DiskIsFull, mustTakeEntries: true, nowMs))
            succession.TransferToDrained(DiskIsFull, applied: 0, nowMs);
        YieldWhereStalled(nowMs);
        YieldWhereDrained(nowMs);
        YieldWhereHung(nowMs);
        YieldWithoutVersion(nowMs);
        TakeOverFromOutdated(nowMs);
        if (IsDue(machine.WhyHalted is not null, ref _nextWhereHaltedMs, nowMs))
            succession.TransferToFit("its machine is halted", mustTakeEntries: false, nowMs);
        YieldWhileRestoring(nowMs);
    }

    /// <summary>Whether past trouble keeps the priority from counting. No status shows that, so it is logged.</summary>
    private bool IsSuspended(long nowMs)
    {
        long untilMs = Math.Max(_waiver.UntilMs, defeats.WaivedUntilMs);
        if (untilMs > Math.Max(nowMs, _suspendedUntilMs))
            node.Log.PrioritySuspended(group.Id, group.Name, (untilMs - nowMs + 999) / 1000);
        _suspendedUntilMs = untilMs;
        return nowMs < untilMs;
    }

    /// <summary>Whether a reason has held on this leader for an election timeout, and once again after each further one.</summary>
    private bool IsDue(bool isWanted, ref long nextMs, long nowMs)
    {
        if (core.Role != RaftRole.Leader || !isWanted)
        {
            nextMs = long.MaxValue;
            return false;
        }

        if (nextMs == long.MaxValue)
            nextMs = nowMs + node.Options.Raft.ElectionTimeoutMaxMs;
        if (nowMs < nextMs)
            return false;
        nextMs = nowMs + node.Options.Raft.ElectionTimeoutMaxMs;
        return true;
    }

    /// <summary>
    /// A leader answers only what its own log has stored. A commit beyond that shows that a majority can store without it. If all disks
    /// stall, it keeps leading: nobody could store a vote, and reads go on.
    /// </summary>
    private void YieldWhereStalled(long nowMs)
    {
        CoreStatus status = core.Status;
        bool stalls = status.Durable.Index == _durable && status.HardState.Commit > _durable;
        _durable = status.Durable.Index;
        if (IsDue(stalls, ref _nextWhereStalledMs, nowMs)
            && (succession.TransferToFit(DiskStalls, mustTakeEntries: true, nowMs)
                || succession.TransferToDrained(DiskStalls, _durable + 1, nowMs)))
            _waiver.OnYield(nowMs);
    }

    /// <summary>A node can win an election long before it has applied its log. Until it has, it answers no calls.</summary>
    private void YieldWhileRestoring(long nowMs)
    {
        ulong elected = succession.LastIndexAtElection;
        ulong? awaited = installation.Reading ?? (machine.HaltReason is null && core.Status.Applied < elected ? elected : null);
        if (!IsDue(awaited is not null, ref _nextWhileRestoringMs, nowMs))
            return;
        string reason = installation.Reading is null ? "it is still applying its log" : "it is still reading its snapshot";

        // A drained voter hands over to one that is only a little slower, so it gets leadership only from a node that has restarted.
        if (!succession.TransferToApplied(awaited!.Value, reason, nowMs) && (installation.Reading is not null || !catchingUp.HasCaughtUp))
            succession.TransferToDrained(reason, awaited.Value, nowMs);
    }

    /// <summary>
    /// All replicas may hang or starve, and leadership must not circle. So a node that hung before it led yields only to a voter that has
    /// applied more. No report shows starvation, so a starved node yields to any fit voter.
    /// </summary>
    private void YieldWhereHung(long nowMs)
    {
        bool machineHangs = loans.CallMs > CallMsMax;
        _hungAsFollower = machineHangs && (_hungAsFollower || core.Role != RaftRole.Leader);

        // If every node starves, at once or in turn, the waiver slows the circle down.
        if (!IsDue(machineHangs || (node.IsStarved && !_waiver.Holds(nowMs)), ref _nextWhereHungMs, nowMs))
            return;
        string reason = node.IsStarved ? "its thread pool is starved" : "its machine hangs";
        ulong applied = core.Status.Applied;
        bool yields = _hungAsFollower
            ? succession.TransferToApplied(applied + 1, reason, nowMs)
            : succession.TransferOnward(reason, nowMs);
        if (yields || (machineHangs && succession.TransferToDrained(reason, _hungAsFollower ? applied + 1 : applied, nowMs)))
            _waiver.OnYield(nowMs);
    }

    /// <summary>
    /// A drained node still campaigns, because it may be the only voter whose log has every committed entry. If it wins, it passes
    /// leadership on. Writes wait during a transfer, so there is a pause after each one.
    /// </summary>
    private void YieldWhereDrained(long nowMs)
    {
        if (!node.IsDrained || core.Role != RaftRole.Leader || nowMs < _nextWhereDrainedMs || !succession.HasReports(nowMs))
            return;
        _nextWhereDrainedMs = nowMs
            + (succession.TransferWhileDrained(nowMs)
                ? 2L * node.Options.Raft.ElectionTimeoutMaxMs
                : node.Options.Raft.ElectionTimeoutMinMs);
    }

    /// <summary>
    /// A leader whose binary lacks the ordered version transfers leadership, because its own machine would halt. It may still be elected:
    /// it may be the only voter whose log has every committed entry. Then it leads until another voter has them too.
    /// </summary>
    private void YieldWithoutVersion(long nowMs)
    {
        if (core.Role != RaftRole.Leader || nowMs < _nextWithoutVersionMs || !LacksVersion)
            return;
        _nextWithoutVersionMs = nowMs + node.Options.Raft.ElectionTimeoutMinMs;
        succession.TransferToVersion(group.Machine, versions.Ordered, "its binary lacks the ordered machine version", nowMs);
    }

    /// <summary>
    /// A leader whose release doesn't know behaviour levels keeps leadership when its machine halts for one. So a voter that knows the
    /// level asks it for leadership. The voter with the lowest id asks at once. The others ask one after the other, in case those before
    /// them can't lead.
    /// </summary>
    private void TakeOverFromOutdated(long nowMs)
    {
        int level = versions.InEffect.Level;
        if (level <= BehaviorLevels.Oldest || core.Role != RaftRole.Follower || !CanTakeOver(core.Status, level))
        {
            _takeOverAtMs = long.MaxValue;
            return;
        }

        Configuration members = core.Status.Configuration;
        if (_takeOverAtMs == long.MaxValue)
            _takeOverAtMs = nowMs + (VotersBefore(members, level) * 2L * node.Options.Raft.ElectionTimeoutMaxMs);
        if (nowMs < _takeOverAtMs)
            return;
        _takeOverAtMs = nowMs + (members.Voters.Length * 2L * node.Options.Raft.ElectionTimeoutMaxMs);
        core.TransferLeadership(node.Identity.RaftId);
    }

    private bool CanTakeOver(in CoreStatus status, int level) =>
        KnownLevelOf(status.Leader) < level
        && status.Configuration.IsVoter(node.Identity.RaftId)
        && machine.HaltReason is null
        && node.Options.Raft.MayCampaign;

    /// <summary>How many voters know a level and have a lower id than this one.</summary>
    private int VotersBefore(Configuration members, int level)
    {
        int before = 0;
        foreach (RaftId voter in members.Voters)
            before += voter.Value < node.Identity.RaftId.Value && KnownLevelOf(voter) >= level ? 1 : 0;
        return before;
    }

    /// <summary>The highest level that a node announced when its current stream was opened; null if there is no stream.</summary>
    private int? KnownLevelOf(RaftId member) => peers.Find(member)?.Greeting?.WireMax;
}
