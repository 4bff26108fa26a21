using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Backups;

/// <summary>Decides how long a node lets a due backup wait for another node.</summary>
/// <remarks>
/// The nodes agree on nothing: each looks into the target when its turn comes. So any node makes up for one that is down or fails, and
/// the worst that a wrong view costs is a second backup.
/// </remarks>
internal static class BackupTurn
{
    /// <summary>After an outage a backup is overdue on all nodes at once. Their turns are still spread over this time.</summary>
    private const long SpreadMsMin = 10 * 60_000;

    /// <summary>Whether a node's turn has come. Its own wait begins anew with each restart, so the age of the backup counts too.</summary>
    /// <param name="delay">The result of <see cref="DelayOf"/>.</param>
    /// <param name="intervalMs">The time between two backups.</param>
    /// <param name="waitedMs">How long this process has known that a backup is due.</param>
    /// <param name="ageMs">The age of the newest backup; null if there is none.</param>
    public static bool HasCome(double delay, long intervalMs, long waitedMs, long? ageMs) =>
        waitedMs >= delay * intervalMs || (waitedMs >= delay * SpreadMsMin && !(ageMs - intervalMs < delay * intervalMs));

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
