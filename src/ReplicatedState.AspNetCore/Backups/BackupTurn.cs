using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Backups;

/// <summary>Decides how long a node lets a due backup wait for another node.</summary>
/// <remarks>
/// The nodes agree on nothing: each looks into the target when its turn comes. So any node makes up for one that is down or fails, and
/// the worst that a wrong view costs is a second backup.
/// </remarks>
internal static class BackupTurn
{
    /// <summary>The share of the interval: 0 for the first connected follower by name, less than 1 for others, 1 for a leader.</summary>
    public static double DelayOf(NodeStatus status)
    {
        MemberStatus[] order =
        [
            .. status.Members.Where(static member => member.IsConnected)
                .OrderBy(member => status.Groups.Skip(1).Count(group => group.Leader == member.Id))
                .ThenBy(static member => member.Name, StringComparer.Ordinal),
        ];
        return Math.Max(0, Array.FindIndex(order, static member => member.IsSelf)) / Math.Max(1.0, order.Length - 1);
    }
}
