using ReplicatedState.Consensus;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

// Delivers a turn's mail to the groups, and starts and ends them.
internal sealed partial class ShardGroups
{
    private void HandleAll(ReadOnlySpan<ShardMail> mails, in ClockReading now)
    {
        int taken = 0;
        try
        {
            ReportStall(now);
            while (taken < mails.Length)
                Handle(mails[taken++], now.MonotonicMs);
        }
        finally
        {
            // After a failure, the rest has left the mailbox, where the stopping node would have found it.
            foreach (ref readonly ShardMail mail in mails[taken..])
                MailDelivery.Refuse(mail, "The node stops, because a shard has failed.");
        }
    }

    private void Handle(in ShardMail mail, long nowMs)
    {
        if (mail.Replica is { IsEnded: true } ended)
        {
            MailDelivery.Refuse(mail, EndSentence(ended));
            if (mail.Kind == ShardMailKind.TaskDone && _ending.Remove(ended))
                ended.CloseWorker(EndSentence(ended));
            return;
        }

        switch (mail.Kind)
        {
            case ShardMailKind.Frame:
                Step((InboundFrame)mail.Subject!);
                break;
            case ShardMailKind.StartGroup:
                StartGroup((ClusterGroup)mail.Subject!);
                break;
            case ShardMailKind.EndGroup:
                EndGroup(mail.Replica!);
                break;
            case ShardMailKind.Unreachable:
                foreach (GroupReplica group in _groups)
                {
                    group.Parts.Core.ReportUnreachable(new RaftId(mail.Number));
                    group.Parts.Succession.OnUnreachable();
                }

                break;
            case ShardMailKind.HandOver:
                HandOver(nowMs);
                break;
            default:
                Touch(mail.Replica!);
                MailDelivery.Deliver(mail.Replica!, mail, nowMs);
                break;
        }
    }

    private void Step(InboundFrame frame)
    {
        foreach (ref readonly Message message in frame.Messages)
        {
            if (Find(message.Group) is not { } group)
                continue;
            Touch(group);
            group.Step(message);
            if (_isHandedOver && message.Kind == MessageKind.TimeoutNow)
                HandOver(_now.MonotonicMs); // other shards have kept the node running
        }

        shard.Release(frame); // the cores hold their own references to the entries that they took
    }

    private void StartGroup(ClusterGroup description)
    {
        // Mail may have waited here since before the retirement. A second opening would write the group's first entry again.
        if (Find(description.Id) is not null || services.View.State.IsRetired(description.Id))
            return;
        GroupReplica opened = GroupOpening.Open(services, shard, description);
        Touch(opened);
        opened.Parts.Core.Clock = shard.Clock.Read(); // opening may have taken long
        int at = _groups.FindIndex(group => group.Id > opened.Id);
        _groups.Insert(at < 0 ? _groups.Count : at, opened);
        directory.Add(opened);
        LeaderPairing.OnOpened(directory, opened, services.Node.Identity.RaftId);
        services.Node.Log.GroupStarted(opened.Id, description.Name, shard.Name, opened.Status.Applied);

        // A retirement that another shard applied meanwhile found no group to end.
        if (services.View.State.IsRetired(opened.Id))
            EndGroup(opened);
    }

    private void EndGroup(GroupReplica group)
    {
        group.IsEnded = true;
        group.Abandon(EndSentence(group));
        _groups.Remove(group);
        _touched.Remove(group);
        directory.Remove(group);
        services.Snapshots.EndGroup(group.Id);
        services.Node.Log.GroupEnded(group.Id, group.Description.Name);
        if (group.Parts.Loans.IsBusy)
            _ending.Add(group);
        else
            group.CloseWorker(EndSentence(group));
    }

    private static string EndSentence(GroupReplica group) => $"The machine '{group.Description.Name}' was retired.";
}
