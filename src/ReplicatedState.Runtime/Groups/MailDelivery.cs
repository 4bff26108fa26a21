using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Persistence;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Snapshots;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Hands a piece of mail to the part of its group that it concerns. Only the group's shard calls this.</summary>
internal static class MailDelivery
{
    /// <summary>Delivers the mail.</summary>
    public static void Deliver(GroupReplica replica, in ShardMail mail, long nowMs)
    {
        GroupParts parts = replica.Parts;

        // Reports are repeated at rest. A member with news isn't idle itself, which wakes its leader.
        if (mail.Kind != ShardMailKind.Report)
            parts.Quiescence.Wake(nowMs);
        switch (mail.Kind)
        {
            case ShardMailKind.Request:
                parts.Incoming.Take((NodeRequest)mail.Subject!, nowMs);
                break;
            case ShardMailKind.Persisted:
                replica.OnPersisted(mail.Number, mail.Last);
                break;
            case ShardMailKind.Fetched:
                parts.Log.OnFetched((LogFetch)mail.Subject!);
                parts.Core.OnEntriesFetched();
                break;
            case ShardMailKind.SnapshotRecorded:
                replica.OnSnapshotRecorded((SnapshotMeta)mail.Subject!);
                break;
            case ShardMailKind.SnapshotSaved:
                parts.Capture.OnSaved((StoredSnapshot)mail.Subject!);
                break;
            case ShardMailKind.SnapshotFlawed:
                parts.Capture.OnFlawed(mail.Number, (SnapshotFlaw)mail.Subject!);
                replica.Publish();
                break;
            case ShardMailKind.SnapshotUnfitting:
                parts.Capture.OnUnfitting(mail.Number);
                replica.Publish();
                break;
            case ShardMailKind.SnapshotReceived:
                parts.Installation.OnReceived((ReceivedSnapshot)mail.Subject!);
                break;
            case ShardMailKind.SnapshotSent:
                parts.Core.ReportSnapshot(new RaftId(mail.Number), mail.Flag);
                break;
            case ShardMailKind.SnapshotLost:
                parts.Capture.OnFileLost(mail.Number);
                break;
            case ShardMailKind.TaskDone:
                replica.OnTaskDone((MachineTask)mail.Subject!);
                break;
            case ShardMailKind.Operation:
                parts.Operators.Carry((GroupOperation)mail.Subject!);
                break;
            case ShardMailKind.Reconfigure:
                parts.Membership.Follow((MembershipStep)mail.Subject!);
                break;
            case ShardMailKind.Activate:
                parts.Activation.Activate(EffectiveVersion.Decode((int)mail.Number));
                break;
            case ShardMailKind.Propose:
                parts.Proposals.TakeOwn(EntryKind.Command, (byte[])mail.Subject!);
                break;
            case ShardMailKind.HastenElection:
                parts.Core.HastenElection();
                break;
            case ShardMailKind.Report:
                replica.OnReport(new RaftId(mail.Number), (ReplicaReport)mail.Subject!);
                break;
            case ShardMailKind.Verdict:
                parts.Trust.OnVerdict(new RaftId(mail.Number), (Verdict)mail.Subject!);
                replica.Publish();
                break;
            case ShardMailKind.QuarantineKept:
                parts.Trust.OnQuarantineKept((QuarantineRecord)mail.Subject!);
                break;
            case ShardMailKind.QuarantineReleased:
                parts.Trust.OnQuarantineReleased((QuarantineRecord)mail.Subject!);
                replica.Publish();
                break;
        }
    }

    /// <summary>Refuses the calls in mail that is handled no more, and releases its frames.</summary>
    public static void Refuse(in ShardMail mail, string why)
    {
        if (mail.Kind == ShardMailKind.Request)
            mail.Replica!.Parts.Completions.Refuse((NodeRequest)mail.Subject!, ReplyStatus.NodeStopped, why);
        else if (mail.Kind == ShardMailKind.Operation)
            ((GroupOperation)mail.Subject!).Complete(null, why);
        else if (mail.Kind == ShardMailKind.Frame)
            ((InboundFrame)mail.Subject!).Release();
    }
}
