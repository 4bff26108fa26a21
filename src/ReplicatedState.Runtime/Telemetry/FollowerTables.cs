using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Telemetry;

/// <summary>Operations on tables with a row for each follower.</summary>
internal static class FollowerTables
{
    public static void KeepOnly<T>(this Dictionary<RaftId, T> table, Configuration members)
    {
        foreach ((RaftId follower, _) in table)
        {
            if (!members.IsMember(follower))
                table.Remove(follower);
        }
    }
}
