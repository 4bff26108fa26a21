using System.Runtime.InteropServices;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

// Carries out the effects of the Raft core.
internal sealed partial class GroupReplica
{
    /// <summary>A leader without a usable state transfers leadership too. Its queries have to go to another node.</summary>
    private bool CanAnswerAsFollower =>
        Parts.Machine is { IsFilled: true, HaltReason: null } && Parts.Trust.Standing == ReplicaStanding.Trusted;

    private void CarryOut(Effects effects)
    {
        if (effects.SoftState is { } softState)
            OnSoftState(softState);
        // Messages are encoded before the log takes the operation: their entries belong to the log, and a truncation would release them.
        foreach (ref Message message in CollectionsMarshal.AsSpan(effects.SendNow))
        {
            if (message is { Kind: MessageKind.HeartbeatResponse, Reject: false })
                message.Applied = Parts.Trust.Claim();
            else if (message.Kind == MessageKind.TimeoutNow)
                OnTransfer(message.To);
            Shard.Outbox.Add(message, _core);
        }

        if (effects.LostEntries is { } lost)
            _services.LostEntries.OnLostEntries(Description, lost);
        if (effects.Persist is { } operation)
        {
            Parts.Log.Take(operation);
            if (operation.Snapshot is { } snapshot)
                Parts.Installation.OnLogReplaced(operation.Token, snapshot);
            Parts.Storage.Write(operation);
        }

        if (effects.ApplyThrough > effects.ApplyAfter)
        {
            Parts.Apply.Extend(effects.ApplyThrough);
            Parts.Telemetry.OnCommitted(effects.ApplyThrough);
        }

        foreach (ConfirmedRead read in effects.Reads)
        {
            Parts.Reads.OnConfirmed(read);
            Parts.CatchingUp.OnReadConfirmed(read.Index);
            Parts.FollowerReads.OnConfirmed();
        }

        foreach (ReadContext failed in effects.ReadsFailed)
        {
            Parts.FollowerReads.OnFailed();
            if (Parts.Proposals.IsPaused && CanAnswerAsFollower)
                Parts.Reads.Hold(failed);
            else
                Parts.Reads.OnFailed(failed);
        }

        foreach (SnapshotNeed need in effects.SnapshotNeeds)
        {
            Parts.Compaction.OnSending(need.Follower);
            if (Parts.Comparison.MaySend(need.Follower, Parts.Log.Snapshot.Index))
                _services.Snapshots.Send(Mail, need.Follower, Parts.Log.Snapshot);
            else
                _core.ReportSnapshot(need.Follower, ok: false);
        }
    }

    private void OnTransfer(RaftId successor)
    {
        Parts.Succession.OnTransfer(Description, successor);
        Parts.Defeats.OnTransfer();
    }

    private void OnSoftState(SoftState state)
    {
        bool leads = state.Role == RaftRole.Leader;
        long nowMs = _core.Clock.MonotonicMs;
        Parts.Elections.OnSoftState(state, nowMs);
        Parts.Defeats.OnSoftState(state, nowMs);
        Parts.Telemetry.OnLeaderChanged();
        Parts.Reports.Clear();
        Parts.Succession.OnLeaderChanged(state.Leader, nowMs);
        Parts.Comparison.OnLeaderChanged(state.Leader);
        Parts.Completions.OnLeaderChanged(
            leads ? RaftId.None : state.Leader, leads, Parts.Trust.Standing == ReplicaStanding.Trusted, nowMs);
        Parts.Reads.OnLeaderChanged(leads ? state.Term : 0);
        Parts.Proposals.OnLeaderChanged(leads, nowMs);
        _services.Node.Log.RoleChanged(
            Id, Description.Name, state.Role, state.Term, state.Leader.IsNone ? "none" : _services.View.NameOf(state.Leader));
        Parts.Encoding.Compare(); // must precede the first entry that this leader commits
        if (leads)
            Parts.Handover.OnElected();
        if (_services.Node.IsLeaving)
            Parts.Report.SendIfDue(nowMs); // ahead of the first answer, after which the new leader could choose this node
        _services.Node.OnLeadershipChanged(Publish());
    }
}
