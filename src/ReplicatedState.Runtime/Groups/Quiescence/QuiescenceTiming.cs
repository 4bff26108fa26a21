using ReplicatedState.Runtime.Options;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The times of quiescence. They follow from the heartbeat interval and the election timeout.</summary>
internal static class QuiescenceTiming
{
    /// <summary>
    /// Whether groups may become quiescent. If node heartbeats end, a follower waits up to four intervals for its group's own. A shorter
    /// election timeout would depose the leader.
    /// </summary>
    public static bool IsOn(NodeOptions options) =>
        options.Advanced.Quiescence && options.Raft.ElectionTimeoutMinMs >= 5L * options.Raft.HeartbeatIntervalMs;

    /// <summary>
    /// How long a group has no work before it is idle, and how often it ticks from then on. By then, what the core counts in ticks after an
    /// election is over.
    /// </summary>
    public static long PeriodMs(NodeOptions options) =>
        Math.Max(options.QuiescesEagerly ? 0 : 50L * options.Raft.HeartbeatIntervalMs, 2L * options.Raft.ElectionTimeoutMaxMs);

    /// <summary>How long a node heartbeat counts.</summary>
    public static long ValidMs(RaftOptions raft) => 2L * raft.HeartbeatIntervalMs;
}
