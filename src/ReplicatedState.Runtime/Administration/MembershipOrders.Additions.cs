using ReplicatedState.Runtime.Formation;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.SystemGroup.Commands;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Administration;

// Adds a node that has introduced itself with an empty data directory.
internal sealed partial class MembershipOrders
{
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
}
