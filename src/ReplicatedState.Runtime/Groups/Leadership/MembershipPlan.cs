using ReplicatedState.Consensus;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Plans the steps that bring one group's configuration in line with the cluster's records. New voters are added as learners first. Then
/// one change, joint where it must be, brings all members into their places (Raft dissertation 4.2.1 and 4.3).
/// </summary>
/// <remarks>
/// The plan depends only on the configuration and the records, so any leader of the group continues where the last one stopped.
/// </remarks>
internal static class MembershipPlan
{
    /// <summary>
    /// The change to propose next. Null if the group matches the records, or has to wait for a learner, for other groups, or for the end of
    /// a joint configuration.
    /// </summary>
    /// <param name="current">The group's configuration in force.</param>
    /// <param name="cluster">The records. They are ignored if the group already follows newer ones.</param>
    /// <param name="mayFinish">False while the last step has to wait for other groups.</param>
    /// <param name="isCaughtUp">Whether a learner has caught up enough to vote.</param>
    public static ConfigChange? Next(Configuration current, SystemState cluster, bool mayFinish, Func<RaftId, bool> isCaughtUp)
    {
        if (current.IsJoint || cluster.MembershipIndex <= current.Revision)
            return null;
        RaftId[] voters = IdsOf(cluster, MemberStanding.Voter);
        RaftId[] learners = IdsOf(cluster, MemberStanding.Learner);
        RaftId[] newcomers = [.. voters.Where(id => !current.Voters.Contains(id))];
        RaftId[] strangers = [.. newcomers.Where(id => !current.Learners.Contains(id))];
        if (strangers.Length > 0)
            return new ConfigChange([.. strangers.Select(static id => new MemberChange(id, MemberRole.Learner))]);
        if (voters.Length == 0 || !mayFinish || !newcomers.All(isCaughtUp))
            return null;
        return new ConfigChange(
        [
            .. current.Members()
                .Where(id => !voters.Contains(id) && !learners.Contains(id))
                .Select(static id => new MemberChange(id, MemberRole.None)),
            .. learners.Where(id => !current.Learners.Contains(id)).Select(static id => new MemberChange(id, MemberRole.Learner)),
            .. newcomers.Select(static id => new MemberChange(id, MemberRole.Voter)),
        ])
        {
            Revision = cluster.MembershipIndex,
        };
    }

    /// <summary>Whether a group matches the records.</summary>
    public static bool IsReached(Configuration current, SystemState cluster) =>
        !current.IsJoint && current.Revision >= cluster.MembershipIndex;

    /// <summary>The recorded members of a standing, in the order of their ids.</summary>
    public static RaftId[] IdsOf(SystemState cluster, MemberStanding standing) =>
        [.. cluster.Members.Values.Where(member => member.Standing == standing).Select(static member => member.Id).Order()];
}
