using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Status;

/// <summary>Chooses the group that the status of a node begins with, and reads what its own status says.</summary>
internal static class GroupSelection
{
    /// <summary>
    /// The group of the only machine; the system group if there isn't exactly one machine. Null while the node runs no group.
    /// </summary>
    public static GroupStatus? Main(IReadOnlyList<GroupStatus> groups)
    {
        GroupStatus[] machines = [.. groups.Where(static group => group.Group != GroupId.System)];
        return machines.Length == 1 ? machines[0] : groups.Count > 0 ? groups[0] : null;
    }

    /// <summary>Whether this node leads the group or hears its leader. One that never campaigns names its last leader for ever.</summary>
    public static bool HasLeader(GroupStatus group) => group.Role == RaftRole.Leader || (!group.Leader.IsNone && !group.IsLeaderSilent);

    /// <summary>
    /// Whether the group has a quorum. A leader counts the voters that have answered recently; other nodes must hear a leader.
    /// </summary>
    public static bool HasQuorum(GroupStatus group)
    {
        if (group.Role != RaftRole.Leader)
            return HasLeader(group);
        return group.Configuration.HasQuorum(voter => group.Peers.All(peer => peer.Id != voter || peer.RecentlyActive));
    }

    /// <summary>Whether the group runs on this node, and has a quorum.</summary>
    public static bool HasQuorum(NodeStatus status, GroupStatus? group) => group is not null && IsActive(status, group) && HasQuorum(group);

    /// <summary>Why a leader commits nothing although a majority answers, and confirms its reads; otherwise null.</summary>
    public static string? WhyNothingCommits(NodeStatus status, GroupStatus group)
    {
        if (group.Role != RaftRole.Leader || !HasQuorum(status, group) || group.Configuration.HasQuorum(Stores))
            return null;
        string cause = group.Peers.FirstOrDefault(peer => peer.CannotStore && group.Configuration.IsVoter(peer.Id)) is { } failing
            ? $"'{failing.Name}': {failing.Refusal}"
            : $"'{group.LeaderName}': {status.DiskTrouble}";
        return $"No majority of the voters of group '{group.Name}' can store commands. {cause}";

        bool Stores(RaftId voter) => voter == group.Leader
            ? status.DiskTrouble is null
            : group.Peers.All(peer => peer.Id != voter || peer is { RecentlyActive: true, CannotStore: false });
    }

    /// <summary>
    /// False if the group's shard hangs or has ended, or a forced recovery has replaced the cluster. Its last status may then show a role
    /// that it has lost.
    /// </summary>
    public static bool IsActive(NodeStatus status, GroupStatus group) =>
        status is { State: NodeState.Running or NodeState.Stopping, IsSuperseded: false } && !status.StalledGroups.Contains(group.Group);

    /// <summary>The name of an enum's value in lower case.</summary>
    public static string Lower<TEnum>(TEnum value)
        where TEnum : struct, Enum => value.ToString().ToLowerInvariant();
}
