using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Formation;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.SystemGroup.Commands;

namespace ReplicatedState.Runtime.Administration;

/// <summary>Orders that change the cluster's members, on the leader of the system group. Owned by the supervisor.</summary>
/// <remarks>
/// An order first changes the records, by one entry of the system group. The leaders of the groups follow the records
/// (<see cref="GroupReconciler"/>), and the order is done when all groups match them. Changes are made one at a time: the next one waits
/// until the groups have followed the one before.
/// </remarks>
internal sealed partial class MembershipOrders(
    NodeContext node, ClusterView view, PeerRegistry peers, HeardGreetings greetings, GroupReconciler groups, QuorumCheck quorum)
{
    private const int RepeatAfterMs = 1000;

    /// <summary>The records that the last proposed change was checked against, and until when its entry may still be on its way.</summary>
    private (ulong MembershipIndex, long UntilMs) _proposed;

    /// <summary>Advances an order; returns the outcome once it has ended.</summary>
    public AdministrationOutcome? Advance(OpenOrder open, GroupReplica system, long nowMs)
    {
        SystemState cluster = view.State;
        if (cluster.ClusterId is null)
            return null;

        // Its entry may have been lost, and another change made, or a voter lost under another leader.
        open.IsProposed &= open.CheckedAt == cluster.MembershipIndex && open.Term == system.Status.Term;
        string name = open.Order.Member ?? "";
        Member? member = cluster.MemberNamed(name);

        // Two ids with one name are both leaving when a readmission is called off.
        if (member is { Standing: not MemberStanding.Leaving } && !open.Order.MemberId.IsNone && member.Id != open.Order.MemberId)
            return OfNamesake(open, cluster, name);

        // A new leader may have the member's addition in its log, and not yet in its records.
        if (member is null && open.Order.Action != AdministrationAction.AddMember && !AreApplied(system, cluster))
        {
            open.Obstacle = InProgress(cluster);
            return null;
        }

        try
        {
            return open.Order.Action switch
            {
                AdministrationAction.AddMember => Add(open, system, cluster, name, member, nowMs),
                AdministrationAction.RemoveMember => Remove(open, system, cluster, name, member, nowMs),
                AdministrationAction.PromoteMember => Promote(open, system, cluster, name, member, nowMs),
                _ => Replace(open, system, cluster, name, member, nowMs),
            };
        }
        catch (CommandRejectedException rejection)
        {
            // The rules that will decide about the entry are checked before it is proposed.
            return AdministrationOutcome.Refuse(AdministrationRefusal.Rejected, rejection.Message);
        }
    }

    private AdministrationOutcome? Remove(OpenOrder open, GroupReplica system, SystemState cluster, string name, Member? member, long nowMs)
    {
        if (member is null)
        {
            string done = open.IsFound
                ? $"'{name}' has left."
                : $"The cluster has no member '{name}'. An earlier attempt of this request has removed it, or the name is wrong.";
            return open.IsBegun ? AdministrationOutcome.Done(done, cluster.MembershipIndex) : Unknown(name);
        }

        open.IsFound = true;
        if (member.Standing == MemberStanding.Leaving)
        {
            // The order is answered before the member's record is deleted. After that, no node has a stream to the member, which may be the
            // node that was asked.
            open.IsBegun = true;
            return groups.HaveAllArrived(cluster) ? AdministrationOutcome.Done($"'{name}' has left.", cluster.MembershipIndex) : null;
        }

        // A learner, or a member that is still being added, can be removed at any time.
        if (HasArrivedAsVoter(system, member.Id) && MustWait(open, system, cluster, nowMs, quorum.HoldsUpRemoval(cluster, member)))
            return null;
        _ = cluster.Remove(member.Id, index: 0);
        bool isGuarded = !open.Order.Force && !open.IsProposed;
        if (isGuarded && quorum.WhyAtRisk(system.Status, cluster, member, mustBeHeard: false) is { } risk)
            // An order that was begun can't be refused any more.
            return open.IsBegun ? null : AdministrationOutcome.Refuse(AdministrationRefusal.QuorumAtRisk, risk);

        // The connection to a frozen or lost host stays open for a while. The order waits, because a new leader hasn't heard all yet.
        if (isGuarded && quorum.WhyAtRisk(system.Status, cluster, member, mustBeHeard: true) is { } doubt)
        {
            open.Obstacle = AdministrationOutcome.Refuse(AdministrationRefusal.QuorumAtRisk, doubt);
            return null;
        }

        if (member.Id == node.Identity.RaftId)
        {
            // The next leader removes this node, which couldn't see the end of its own removal.
            if (nowMs >= open.RepeatAtMs)
            {
                open.RepeatAtMs = nowMs + node.Options.Raft.ElectionTimeoutMaxMs;
                system.Shard.Post(ShardMail.Operation(
                    system, new UnattendedOperation { Kind = GroupOperationKind.TransferLeadership, Machine = SystemMachine.MachineName }));
            }

            return null;
        }

        Propose(open, system, cluster, new RemoveMember(member.Id), nowMs);
        return null;
    }

    private AdministrationOutcome? Promote(
        OpenOrder open, GroupReplica system, SystemState cluster, string name, Member? member, long nowMs)
    {
        if (member is null)
            return Unknown(name);
        if (member.Standing == MemberStanding.Voter)
        {
            open.IsBegun = true; // a repeated request waits for the same end
            return DoneWhenReached(cluster, $"'{name}' is a voter.");
        }

        if (MustWait(open, system, cluster, nowMs))
            return null;
        _ = cluster.Promote(member.Id, index: 0);
        Propose(open, system, cluster, new PromoteMember(member.Id), nowMs);
        return null;
    }

    private AdministrationOutcome? Replace(
        OpenOrder open, GroupReplica system, SystemState cluster, string name, Member? member, long nowMs)
    {
        if (member is null)
            return Unknown(name);
        if (greetings.WipedNamed(name) is not { } greeting || greeting.Node == member.Id || !greetings.IsWipedThere(name))
        {
            // It isn't enough that the order was begun on another node: without having seen the new directory, this node can't tell whether
            // the recorded id is the old or the new one.
            if (quorum.Answers(member) && cluster.Members.Values.Any(old => old.Name == name && old.Id != member.Id))
                (open.Readmitted, open.IsBegun) = (member.Id, true); // its former id is still leaving
            if (open.Readmitted == member.Id)
                return DoneWhenReached(cluster, $"'{name}' is readmitted with the id {member.Id}.");
            if (open.SettledAtMs == 0)
                open.SettledAtMs = nowMs + RepeatAfterMs; // a stream to a node whose directory is gone breaks sooner
            if (nowMs >= open.SettledAtMs && quorum.Answers(member))
                return AdministrationOutcome.Refuse(
                    AdministrationRefusal.MemberExists,
                    $"'{name}' runs with the id {member.Id} that is recorded: it was readmitted already, or never wiped.");
            open.Obstacle = AdministrationOutcome.Refuse(
                AdministrationRefusal.NodeNotSeen,
                $"No node has come as '{name}' with another id than {member.Id}: it has to run with its empty data directory, "
                + "and to name members of this cluster as its peers.");
            return null;
        }

        // A node with a copied node_id looks like a wiped one. The order waits, because a stream outlives a lost host for a while.
        // With a copied configuration, it even announces the member's address.
        if (quorum.Answers(member))
        {
            open.Obstacle = AdministrationOutcome.Refuse(
                AdministrationRefusal.MemberExists,
                $"'{name}' still answers at {member.PeerAddress}. Give the empty node that announces {greeting.PeerAddress} "
                + "another node_id, or stop the member before you replace it.");
            return null;
        }

        // If the directory was wiped again before its id voted in every group, the groups can't complete the earlier change, so it isn't
        // waited for.
        bool isAbandoned = peers.Find(member.Id) is not { IsConnected: true } && !HasArrivedAsVoter(system, member.Id);
        if (!isAbandoned && MustWait(open, system, cluster, nowMs, quorum.HoldsUpRemoval(cluster, member)))
            return null;
        Member readmitted = Founding.Describe(greeting) with { Labels = member.Labels };
        _ = cluster.Replace(member.Id, readmitted, index: 0, groups.Level);
        open.Readmitted = readmitted.Id;
        Propose(open, system, cluster, new ReplaceMember(member.Id, readmitted), nowMs);
        return null;
    }

    private void Propose<TCommand>(OpenOrder open, GroupReplica system, SystemState cluster, TCommand command, long nowMs)
        where TCommand : ISystemCommand<TCommand>
    {
        if (nowMs < open.RepeatAtMs)
            return;
        open.IsBegun = open.IsProposed = true;
        (open.CheckedAt, open.Term) = (cluster.MembershipIndex, system.Status.Term);
        open.RepeatAtMs = nowMs + RepeatAfterMs;
        _proposed = (cluster.MembershipIndex, nowMs + (2 * RepeatAfterMs));
        system.Shard.Post(ShardMail.Propose(system, Founding.Encode(command)));
    }

    /// <summary>True if the groups still follow an earlier change, or the records don't show it yet.</summary>
    private bool MustWait(OpenOrder open, GroupReplica system, SystemState cluster, long nowMs, bool overtakes = false)
    {
        bool areRecordsCurrent =
            AreApplied(system, cluster) && (cluster.MembershipIndex != _proposed.MembershipIndex || nowMs >= _proposed.UntilMs);
        if (open.IsProposed || (areRecordsCurrent && (overtakes || IsReached(cluster))))
            return false;
        open.Obstacle = InProgress(cluster);
        return true;
    }

    private bool AreApplied(GroupReplica system, SystemState cluster) =>
        system.Status is var status && status.Applied == status.LastIndex && ReferenceEquals(cluster, view.State);

    private AdministrationOutcome InProgress(SystemState cluster) => AdministrationOutcome.Refuse(
        AdministrationRefusal.ChangeInProgress, $"The groups still follow an earlier change of the cluster's members.{Delay(cluster)}");

    /// <summary>What a change may be waiting for, as sentences that each begin with a space.</summary>
    private string Delay(SystemState cluster) => string.Concat(cluster.Members.Values.Select(member =>
        member.Standing == MemberStanding.Leaving ? $" '{member.Name}' is leaving."
        : quorum.Answers(member) ? ""
        : $" '{member.Name}' doesn't answer."));

    private AdministrationOutcome? DoneWhenReached(SystemState cluster, string message) =>
        IsReached(cluster) ? AdministrationOutcome.Done(message, cluster.MembershipIndex) : null;

    private bool IsReached(SystemState cluster)
    {
        foreach (Member member in cluster.Members.Values)
        {
            if (member.Standing == MemberStanding.Leaving)
                return false;
        }

        return groups.HaveAllArrived(cluster);
    }

    /// <summary>
    /// The system group is the last to promote a member. Until then its addition is the change under way, which never ends if it is lost.
    /// </summary>
    private static bool HasArrivedAsVoter(GroupReplica system, RaftId id) => system.Status.Configuration.IsVoter(id);

    /// <summary>Unless this node has seen the order's member, the asked node may have lagged, and the new member may be meant.</summary>
    private static AdministrationOutcome OfNamesake(OpenOrder open, SystemState cluster, string name) =>
        open is { IsBegun: true, IsFound: true }
            ? AdministrationOutcome.Done($"'{name}' has left. A new node has that name, and stays.", cluster.MembershipIndex)
            : AdministrationOutcome.Refuse(
                AdministrationRefusal.Rejected,
                $"The name '{name}' has passed to a new node, which the asked node didn't know yet. Ask again if that one is meant.");

    private static AdministrationOutcome Unknown(string name) =>
        AdministrationOutcome.Refuse(AdministrationRefusal.UnknownMember, $"The cluster has no member '{name}'.");
}
