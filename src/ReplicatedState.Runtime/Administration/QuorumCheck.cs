using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Space;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Administration;

/// <summary>Judges on the leader of the system group whether the voters can do without a member. Owned by the supervisor.</summary>
internal sealed class QuorumCheck(NodeContext node, PeerRegistry peers, GroupReconciler groups, DiskSpace space)
{
    /// <summary>Whether a member is this node, or is connected to it.</summary>
    public bool Answers(Member member) => member.Id == node.Identity.RaftId || peers.Find(member.Id) is { IsConnected: true };

    /// <summary>Whether another member's removal waits for a majority of the remaining voters, and this one is missing.</summary>
    public bool HoldsUpRemoval(SystemState cluster, Member member) =>
        member.Standing == MemberStanding.Voter
        && !Answers(member)
        && cluster.Members.Values.Any(static other => other.Standing == MemberStanding.Leaving)
        && !Configuration.Of(MembershipPlan.IdsOf(cluster, MemberStanding.Voter)).HasQuorum(voter => Answers(cluster.Members[voter]));

    /// <summary>Why the cluster may not work without a member; null if it will.</summary>
    /// <param name="system">The status of the system group.</param>
    /// <param name="cluster">The records.</param>
    /// <param name="leaving">The member.</param>
    /// <param name="mustBeHeard">Whether a connected voter counts only if it has answered within an election timeout.</param>
    public string? WhyAtRisk(GroupStatus system, SystemState cluster, Member leaving, bool mustBeHeard)
    {
        if (leaving.Standing != MemberStanding.Voter)
            return null;
        int voters = 0;
        int reachable = 0;
        foreach (Member member in cluster.Members.Values)
        {
            if (member.Standing != MemberStanding.Voter || member.Id == leaving.Id)
                continue;
            voters++;

            // A stall may end soon, and the change itself waits for that.
            bool isSelf = member.Id == node.Identity.RaftId;
            PeerStatus? peer = system.Peers.FirstOrDefault(known => known.Id == member.Id);
            RefusalKind refusal = Refusals.KindOf(isSelf ? space.Refusal : peer?.Refusal);
            if (Runs(member.Id) && refusal is RefusalKind.None or RefusalKind.Drained or RefusalKind.Stalled)
                reachable++;
        }

        if (reachable <= voters / 2)
            return $"Without '{leaving.Name}' the cluster has {voters} voters, and only {reachable} of them can be reached "
                + "and take entries now, so no change could be committed.";
        return groups.GroupThatNeeds(leaving.Id, Runs) is { } group
            ? $"Besides '{leaving.Name}', no voter has a usable state of the group '{group}': they are halted or in quarantine, or down."
            : null;

        bool Runs(RaftId id) => id == node.Identity.RaftId || (peers.Find(id) is { IsConnected: true }
            && (!mustBeHeard || system.Peers.Any(peer => peer.Id == id && peer.SilenceMs < node.Options.Raft.ElectionTimeoutMaxMs)));
    }
}
