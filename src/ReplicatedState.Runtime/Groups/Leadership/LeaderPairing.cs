using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Lets the node that has won the system group, or the first machine's group, campaign first in the other one.</summary>
/// <remarks>
/// With two leaders, a cluster of one machine sends more frames at rest. Further machines get other leaders too, which
/// spreads the load. Only one timeout is shortened for each victory: a node that always campaigned first and couldn't win would keep the
/// others from campaigning. A working leader is never replaced.
/// </remarks>
internal static class LeaderPairing
{
    /// <summary>This node's role in a group has changed.</summary>
    public static void OnRoleChanged(GroupDirectory groups, GroupStatus changed)
    {
        if (changed.Role == RaftRole.Leader && PartnerOf(groups, changed.Group) is { } partner)
            partner.Shard.Post(ShardMail.HastenElection(partner));
    }

    /// <summary>A group has started on this node. Its partner may have been won before.</summary>
    public static void OnOpened(GroupDirectory groups, GroupReplica opened, RaftId self)
    {
        if (PartnerOf(groups, opened.Id) is { } partner)
            OnRoleChanged(groups, partner.LastStatus);
        else if (FirstCandidateOf(opened.Id, opened.Parts.Core.Status) == self)
            opened.Parts.Core.HastenElection();
    }

    /// <summary>A new group has no leader to wait for. The voters take turns in campaigning first.</summary>
    private static RaftId FirstCandidateOf(GroupId group, CoreStatus core) =>
        core is { HardState.Term: GroupOpening.FirstTerm, Configuration.Voters: { IsEmpty: false } voters }
            ? voters[(int)(group.Value % (uint)voters.Length)]
            : RaftId.None;

    private static GroupReplica? PartnerOf(GroupDirectory groups, GroupId group) => groups.All switch
    {
        [var system, var first, ..] when group == system.Id => first,
        [var system, var first, ..] when group == first.Id => system,
        _ => null,
    };
}
