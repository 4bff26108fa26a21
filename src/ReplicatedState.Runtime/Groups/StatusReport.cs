using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Describes a group for operators, from what its parts know.</summary>
internal sealed class StatusReport(
    NodeContext node,
    ClusterGroup group,
    ClusterView view,
    RaftCore core,
    GroupLog log,
    GroupMachineSlot machine,
    GroupVersions versions,
    MemberReports reports,
    CatchingUp catchingUp,
    ApplyLoop apply,
    SnapshotCapture capture,
    SnapshotInstallation installation,
    ReplicaTrust trust,
    LeaderComparison comparison,
    EncodingAgreement encoding,
    LogTime time,
    CallStatistics calls,
    ElectionCount elections,
    CommandQueue queue,
    ProposalWaiters waiters,
    SnapshotBacklog backlog,
    Quiescence quiescence)
{
    private const string LostEntriesSentence =
        "Its disk holds less than it acknowledged: restored from a backup, or synced writes were lost. "
        + $"It takes part in nothing any more. {Advice.ReplaceNode}";

    /// <inheritdoc cref="GroupStatus.HasCaughtUp"/>
    public bool HasCaughtUp => machine.IsFilled && catchingUp.HasCaughtUp;

    /// <summary>The status of this moment.</summary>
    /// <param name="stateHash">The hash of the state, if it was taken.</param>
    public GroupStatus Write(UInt128? stateHash)
    {
        CoreStatus status = core.Status;
        Member? leader = view.MemberOf(status.Leader);
        MachinePosition position = machine.Position;
        return new GroupStatus(
            group.Id,
            group.Name,
            group.Machine,
            position.InEffect.Machine,
            status.Role,
            status.Leader,
            leader?.Name,
            leader?.PeerAddress,
            status.HardState.Term,
            status.HardState.Commit,
            position.Applied,
            status.FirstIndex,
            status.Last.Index,
            log.Snapshot.Index,
            installation.Installed,
            position.LogTimeMs,
            position.ApplyHash,
            stateHash,
            machine.HaltReason,
            status.Configuration,
            core.ConfigurationAt(Math.Max(status.HardState.Commit, status.FirstIndex - 1)).Configuration, DescribePeers(status))
        {
            ClockAlarm = time.Alarm,
            StateComparison = comparison.Describe(status.Configuration),
            Quarantine = trust.Standing == ReplicaStanding.Trusted ? null : trust.Sentence,
            IsInQuarantine = trust.IsInQuarantine,
            ApplyHandOvers = apply.HandOvers,
            CapturePauseUs = capture.PauseUs,
            BinaryVersion = versions.OfBinary,
            SnapshotTrouble = capture.Trouble,
            EncodingDifference = encoding.Difference,
            BehaviorLevel = position.InEffect.Level,
            LeaderCommit = catchingUp.Committed,
            BehindMs = catchingUp.BehindMs,
            LeaderSilenceMs = catchingUp.SilenceMs,
            IsLeaderSilent = catchingUp.SilenceMs > 2L * node.Options.Raft.ElectionTimeoutMaxMs,
            CallMs = apply.CallMs,
            HasCaughtUp = HasCaughtUp,
            ReadsSnapshotAt = installation.Reading,
            IsQuiescent = quiescence.IsQuiescent,
            LastTerm = status.Last.Term,
            Activity = DescribeActivity(),
            Sessions = position.Counts.Sessions,
            IdempotencyKeys = position.Counts.Keys,
            Timers = position.Counts.Timers,
            PendingProposals = waiters.Count,
            QueuedCommands = queue.Count,
            StateBytes = backlog.SnapshotBytes,
            ClockSkewMs = time.SkewOf(node.Identity.RaftId),
        };
    }

    private GroupActivity DescribeActivity()
    {
        CallRates rates = calls.Read(node.Clock.MonotonicMs);
        return new GroupActivity
        {
            Operations = rates.Total,
            OperationsFailed = rates.Failed,
            OperationsDurationUs = calls.DurationUs,
            OperationsPerSecond = rates.PerSecond,
            AverageLatencyMs = rates.LatencyMs,
            ErrorRate = rates.ErrorRate,
            Elections = elections.Won,
            ElectionsFailed = elections.Lost,
            LeaderChanges = elections.LeaderChanges,
            Quarantines = trust.Quarantines,
            Snapshots = capture.Taken,
        };
    }

    private List<PeerStatus> DescribePeers(in CoreStatus status)
    {
        var peers = new List<PeerStatus>();
        if (status.Role != RaftRole.Leader)
            return peers;
        long nowMs = core.Clock.MonotonicMs;
        foreach (RaftId member in status.Configuration.Members())
        {
            if (member == node.Identity.RaftId || core.ProgressOf(member) is not { } progress)
                continue;
            peers.Add(new PeerStatus(
                member,
                view.MemberOf(member)?.Name,
                progress.Match,
                progress.Next,
                progress.State,
                progress.RecentlyActive || reports.IsAround(member, nowMs))
            {
                ClockSkewMs = time.SkewOf(member),
                SilenceMs = reports.SilenceOf(member, nowMs),
                Refusal = progress.HasLostEntries ? LostEntriesSentence : reports.RefusalOf(member, nowMs),
                IsStuck = !reports.TakesEntries(member, nowMs) || (progress.Match < status.Last.Index && !core.HasCaughtUp(member)),
                CannotStore =
                    progress.HasLostEntries || reports.RefusalKindOf(member, nowMs) is RefusalKind.LowSpace or RefusalKind.Stalled,
                Distrust = reports.Of(member) is { Distrust: { Length: > 0 } distrust } ? distrust : null,
            });
        }

        return peers;
    }
}
