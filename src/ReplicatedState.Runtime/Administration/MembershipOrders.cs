using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Formation;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.SystemGroup.Commands;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Administration;

/// <summary>Orders that change the cluster's members, on the leader of the system group. Owned by the supervisor.</summary>
/// <remarks>
/// An order first changes the records, by one entry of the system group. The leaders of the groups follow the records
/// (<see cref="GroupReconciler"/>), and the order is done when all groups match them. Changes are made one at a time: the next one waits
/// until the groups have followed the one before.
/// </remarks>
internal sealed class MembershipOrders(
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

    private AdministrationOutcome? Add(OpenOrder open, GroupReplica system, SystemState cluster, string name, Member? member, long nowMs)
    {
        if (member is { Standing: not MemberStanding.Leaving })
        {
            // A repeated request waits for the same end, as long as the groups are still adding the member.
            bool isOwn = open.Joining == member.Id || (open.IsBegun && open.Order.AsLearner == (member.Standing == MemberStanding.Learner));
            if (isOwn || (!IsReached(cluster) && MayBeArriving(system, member, open.Order)))
            {
                (open.Joining, open.IsBegun) = (member.Id, true);
                return DoneWhenReached(cluster, $"'{name}' is a member.");
            }

            string exists = $"The cluster has a member '{name}' with the id {member.Id}.";
            return open is { IsBegun: true, Order.AsLearner: true }
                ? new(AdministrationStatus.OutcomeUnknown, $"{exists} It votes: another order has added or promoted it.")
                : AdministrationOutcome.Refuse(AdministrationRefusal.MemberExists, exists);
        }

        if (!open.Joining.IsNone)
            return AdministrationOutcome.Refuse(AdministrationRefusal.Rejected, $"The addition was called off: '{name}' has been removed.");
        if (MustWait(open, system, cluster, nowMs))
            return null;
        if (NewcomerNamed(cluster, name) is not { } greeting)
        {
            open.Obstacle = NotSeen(cluster, name);
            return null;
        }

        if (open.Order.Address is { } address && !NamedAddress.MayBe(address, greeting.PeerAddress))
            return AdministrationOutcome.Refuse(
                AdministrationRefusal.Rejected,
                $"'{name}' says that it is reached at {greeting.PeerAddress}, and the request says {address}. "
                + "Correct the request, or the node's bind_port, advertise_addr or advertise_port.");
        Member added = Founding.Describe(greeting) with { Standing = open.Order.AsLearner ? MemberStanding.Learner : MemberStanding.Voter };
        _ = cluster.Add(added, index: 0, groups.Level);
        Propose(open, system, cluster, new AddMember(added), nowMs);
        return null;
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
            return DoneWhenReached(cluster, $"'{name}' is a voter.");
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
        GroupStatus status = system.Status;
        bool areRecordsCurrent = status.Applied == status.LastIndex
            && ReferenceEquals(cluster, view.State)
            && (cluster.MembershipIndex != _proposed.MembershipIndex || nowMs >= _proposed.UntilMs);
        if (open.IsProposed || (areRecordsCurrent && (overtakes || IsReached(cluster))))
            return false;
        open.Obstacle = AdministrationOutcome.Refuse(
            AdministrationRefusal.ChangeInProgress,
            $"The groups still follow an earlier change of the cluster's members.{Delay(cluster)}");
        return true;
    }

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

    private static bool MayBeArriving(GroupReplica system, Member member, AdministrationOrder order) =>
        member.Standing == MemberStanding.Learner
            ? order.AsLearner && !system.Status.CommittedConfiguration.Learners.Contains(member.Id)
            : !order.AsLearner && !system.Status.CommittedConfiguration.IsVoter(member.Id);

    private Greeting? NewcomerNamed(SystemState cluster, string name) =>
        greetings.NewcomerNamed(name) is { } greeting
        && (greetings.HasStreamFrom(greeting.Node) || peers.Find(greeting.Node) is { IsConnected: true })
        && !cluster.Members.ContainsKey(greeting.Node)
        && !cluster.Removed.Contains(greeting.Node)
            ? greeting
            : null;

    private AdministrationOutcome NotSeen(SystemState cluster, string name) => AdministrationOutcome.Refuse(
        AdministrationRefusal.NodeNotSeen,
        greetings.Latest.Any(heard => heard.Name == name && cluster.Removed.Contains(heard.Node))
            ? $"The node called '{name}' was removed. Empty its data directory, and start it with members of this cluster as its peers."
            : greetings.NewcomerNamed(name) is not null
            ? $"The node called '{name}' was heard of, but isn't connected: start it, or see its log."
            : $"No node called '{name}' has been heard of: it has to run with an empty data directory, "
                + "and to name members of this cluster as its peers. If it does, its log says why it can't connect.");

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
