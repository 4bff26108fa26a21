using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Administration;

/// <summary>
/// On the leader of a group, brings the group's configuration and machine version in line with the cluster's records, and its behaviour
/// level in line with the system group's, one step at a time. Owned by the supervisor.
/// </summary>
/// <remarks>
/// The system group is the first to change, because a node learns from it which groups there are. It is also the last to finish, because a
/// leader that is to leave learns from it that it must transfer leadership.
/// </remarks>
internal sealed class GroupReconciler(NodeContext node, ClusterView view, GroupDirectory replicas)
{
    /// <summary>The records and statuses with which no group needed a step. While they stay, the groups are skipped.</summary>
    private (SystemState? Cluster, int Statuses) _complete;

    /// <summary>Takes the next step for every group that this node leads.</summary>
    public void Look()
    {
        SystemState cluster = view.State;
        int statuses = node.Statuses;
        if (cluster.ClusterId is null || (ReferenceEquals(cluster, _complete.Cluster) && statuses == _complete.Statuses))
            return;
        _complete = (cluster, statuses);
        int level = Level;
        foreach (GroupReplica replica in replicas.All)
        {
            GroupStatus status = replica.LastStatus;
            if (status.Role != RaftRole.Leader)
                continue;
            if (cluster.Groups.TryGetValue(replica.Description.Name, out ClusterGroup? group) && IsBehind(status, group, level))
                Post(ShardMail.Activate(replica, new EffectiveVersion(group.MachineVersion, LevelFor(group, level))));
            if (MembershipPlan.IsReached(status.Configuration, cluster))
                continue;
            bool mayFinish = replica.Id != GroupId.System || HaveMachinesArrived(cluster);
            Post(ShardMail.Reconfigure(replica, new MembershipStep(cluster, mayFinish)));
        }
    }

    /// <summary>
    /// The cluster's behaviour level, as far as this node has applied the system group's log. The other groups follow it, so that no
    /// release executes one of their entries with another meaning.
    /// </summary>
    /// <remarks>The status has level 0 while the system group's snapshot is read.</remarks>
    public int Level => Math.Max(BehaviorLevels.Oldest, replicas.Find(GroupId.System)?.LastStatus.BehaviorLevel ?? 0);

    /// <summary>The level that a group gets when the cluster is at a level.</summary>
    public static int LevelFor(ClusterGroup group, int level) =>
        EffectiveVersion.HasRoom(group.MachineVersion) ? level : BehaviorLevels.Oldest;

    /// <summary>Whether a group has yet to reach its ordered machine version or level.</summary>
    public static bool IsBehind(GroupStatus status, ClusterGroup group, int level) =>
        status.MachineVersion < group.MachineVersion || status.BehaviorLevel < LevelFor(group, level);

    /// <summary>Whether every group's committed configuration matches the records, as far as this node knows.</summary>
    public bool HaveAllArrived(SystemState cluster) => HasArrived(GroupId.System, cluster) && HaveMachinesArrived(cluster);

    /// <summary>A group in which no other voter has a usable state; null if none is known. Only leaders know others' states.</summary>
    /// <param name="member">The member that is to leave.</param>
    /// <param name="answers">Whether another member runs. One that is down can't report that its state is unusable.</param>
    public string? GroupThatNeeds(RaftId member, Func<RaftId, bool> answers)
    {
        foreach (GroupReplica replica in replicas.All)
        {
            GroupStatus status = replica.Status;
            if (status.BinaryVersion > 0
                && IsUsable(status, member)
                && !status.Configuration.Members().Any(other => other != member && answers(other) && IsUsable(status, other)))
                return status.Name;
        }

        return null;
    }

    private bool IsUsable(GroupStatus group, RaftId member) => group.Configuration.IsVoter(member) && (member == node.Identity.RaftId
        ? group.HaltReason is null
        : !group.Peers.Any(peer => peer.Id == member && peer.Distrust is not null));

    /// <summary>A step is repeated at every look, until the status shows its effect.</summary>
    private void Post(in ShardMail step)
    {
        _complete = default;
        step.Replica!.Shard.Post(step);
    }

    private bool HaveMachinesArrived(SystemState cluster)
    {
        foreach (ClusterGroup group in cluster.Groups.Values)
        {
            if (!HasArrived(group.Id, cluster))
                return false;
        }

        return true;
    }

    private bool HasArrived(GroupId group, SystemState cluster) =>
        replicas.Find(group) is { } replica && MembershipPlan.IsReached(replica.LastStatus.CommittedConfiguration, cluster);
}
