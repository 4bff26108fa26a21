using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Tells whether a replica can do without ticks: it is healthy, has applied its whole log, and nothing waits.</summary>
internal sealed class Idleness(
    NodeContext node,
    RaftCore core,
    GroupId group,
    GroupMachineSlot machine,
    MachineLoans loans,
    PendingCalls calls,
    CommandQueue queue,
    SnapshotCapture capture,
    SnapshotInstallation installation,
    LogTime time,
    MemberReports reports,
    PeerRegistry peers)
{
    /// <summary>Whether the next tick can wait for a period.</summary>
    public bool Holds(long periodMs, long nowMs)
    {
        CoreStatus status = core.Status;
        return QuiescenceTiming.IsOn(node.Options)
            && GroupSet.HasRoomFor(group)
            && IsSettled(status)
            && !HasWork
            && (status.Role != RaftRole.Leader || (!time.IsEntryDueWithin(2 * periodMs) && AreFollowersSettled(status, nowMs)));
    }

    private bool HasWork => !calls.IsEmpty || queue.Count > 0 || loans.IsBusy || capture.IsPending || installation.Reading is not null;

    /// <summary>A replica waives its priority for every reason for which it couldn't serve as the leader.</summary>
    private bool IsSettled(in CoreStatus status) =>
        !status.Leader.IsNone
        && status.TransferTarget.IsNone
        && status.Applied == status.Last.Index
        && machine.HaltReason is null
        && !core.WaivesPriority;

    private bool AreFollowersSettled(in CoreStatus status, long nowMs)
    {
        foreach (RaftId member in status.Configuration.Members())
        {
            if (member == node.Identity.RaftId)
                continue;
            if (core.ProgressOf(member) is not { State: ProgressState.Replicate } progress
                || progress.Match != status.Last.Index
                || (progress.Priority > node.Options.Raft.Priority && status.Configuration.IsVoter(member))
                || !reports.IsAround(member, nowMs)
                || peers.Find(member) is not { Greeting.ReadsNodeHeartbeats: true })
                return false;
        }

        return true;
    }
}
