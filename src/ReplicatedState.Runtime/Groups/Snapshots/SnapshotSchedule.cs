using System.Collections.Immutable;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Space;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Applies the rules of <see cref="SnapshotTiming"/> to this replica's log, disk and followers.</summary>
internal sealed class SnapshotSchedule(
    NodeContext node,
    RaftCore core,
    GroupLog log,
    GroupMachineSlot machine,
    SnapshotBacklog backlog,
    MemberReports reports,
    DiskSpace space)
{
    /// <summary>
    /// Whether a snapshot would free disk space: little is left, and the log since the last snapshot is larger than the state.
    /// </summary>
    private bool WouldMakeRoom => space.IsLow && backlog.Bytes > backlog.SnapshotBytes;

    /// <summary>Whether the next snapshot should be taken, if there is room for it.</summary>
    public bool IsDue(long nowMs) =>
        node.Options.Advanced.AutoSnapshot
        && machine.Applied > log.Snapshot.Index
        && (IsThisMembersTurn(PressureSince(log.Snapshot.Index, nowMs - backlog.SinceMs, backlog.ApplyUs), nowMs) || WouldMakeRoom);

    /// <summary>Whether the disk has space for the next snapshot, if the last one had this size.</summary>
    public bool HasRoomFor(long bytes) => space.LowBytes == 0 || bytes < space.FreeBytes / 2;

    /// <inheritdoc cref="DiskSpace.IsLow"/>
    public bool IsSpaceLow => space.IsLow;

    /// <summary>Whether the log has to be compacted behind a saved snapshot, although no majority has confirmed its state.</summary>
    /// <remarks>A confirmation takes a few heartbeats, however quickly the log grows. A shorter replay isn't worth the risk.</remarks>
    public bool IsOverdue(ulong savedIndex, long waitedMs) => space.IsLow
        || (waitedMs >= node.Options.Raft.ElectionTimeoutMaxMs
            && PressureSince(savedIndex, waitedMs, applyUs: 0) >= SnapshotTiming.ConfirmationPatience);

    /// <summary>At least one entry is counted, so that the interval ends a wait in an idle group too.</summary>
    private double PressureSince(ulong index, long elapsedMs, long applyUs) => SnapshotTiming.Pressure(
        node.Options.Raft,
        machine.Applied > index ? machine.Applied - index : 1,
        backlog.Bytes,
        backlog.SnapshotBytes,
        elapsedMs,
        applyUs);

    private bool IsThisMembersTurn(double pressure, long nowMs)
    {
        if (pressure < 1)
            return false;
        if (pressure >= SnapshotTiming.LeaderPatience)
            return true;
        ImmutableArray<RaftId> members = core.Status.Configuration.Members();
        if (pressure < SnapshotTiming.DueAt(Math.Max(0, members.IndexOf(node.Identity.RaftId)), members.Length))
            return false;
        return core.Role != RaftRole.Leader || HaveFollowersCaptured(members, nowMs);
    }

    /// <summary>
    /// Whether every member that follows closely has a newer snapshot than this leader. A member that is down, or is being sent a snapshot,
    /// isn't waited for.
    /// </summary>
    private bool HaveFollowersCaptured(ImmutableArray<RaftId> members, long nowMs)
    {
        foreach (RaftId member in members)
        {
            if (member != node.Identity.RaftId
                && reports.IsAround(member, nowMs)
                && core.ProgressOf(member) is { State: ProgressState.Replicate }
                && Math.Max(reports.SnapshotIndexOf(member), reports.AwaitedBy(member, nowMs)) <= log.Snapshot.Index)
                return false;
        }

        return true;
    }
}
