using ReplicatedState.Runtime.Options;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Decides when a replica takes a snapshot of its own state: when the log since the last one has grown enough, but not on all replicas at
/// once, and on the leader last.
/// </summary>
/// <remarks>
/// The pressure is 1 when one of the configured limits is reached. Each member waits for a little more than that, by its place in the order
/// of the members' RaftIds, so that the captures spread over half a period. The members needn't agree on anything for this. If the spread
/// fails, the only cost is that several members pause at the same time.
/// </remarks>
internal static class SnapshotTiming
{
    /// <summary>The leader waits for its followers' snapshots until the pressure reaches this value.</summary>
    public const double LeaderPatience = 2;

    /// <summary>
    /// A saved snapshot waits for its confirmation until the pressure of the log behind it reaches this value. The log before it can be as
    /// long.
    /// </summary>
    public const double ConfirmationPatience = 2;

    private const double StaggerSpan = 0.5;

    /// <summary>How near the log is to its next snapshot: 1 if a limit is reached.</summary>
    /// <param name="options">The limits; 0 turns one off.</param>
    /// <param name="entries">Entries applied since the last snapshot.</param>
    /// <param name="bytes">The size of these entries.</param>
    /// <param name="snapshotBytes">The size of the last snapshot: a large state isn't written again for a little log.</param>
    /// <param name="elapsedMs">The time that counts against the interval.</param>
    /// <param name="applyUs">The time that the entries took to apply.</param>
    public static double Pressure(RaftOptions options, ulong entries, long bytes, long snapshotBytes, long elapsedMs, long applyUs)
    {
        if (entries == 0)
            return 0;
        double pressure = 0;
        if (options.SnapshotThreshold > 0)
            pressure = (double)entries / options.SnapshotThreshold;
        if (options.SnapshotLogBytes > 0)
            pressure = Math.Max(pressure, (double)bytes / Math.Max(options.SnapshotLogBytes, snapshotBytes));
        if (options.SnapshotIntervalMs > 0)
            pressure = Math.Max(pressure, (double)elapsedMs / options.SnapshotIntervalMs);
        return Math.Max(pressure, applyUs / ReplayUsMax(options, snapshotBytes));
    }

    /// <summary>How long a restart may replay the log. A large snapshot takes far less than a microsecond a byte to write.</summary>
    public static double ReplayUsMax(RaftOptions options, long snapshotBytes) =>
        options.SnapshotReplayMs > 0 ? Math.Max(options.SnapshotReplayMs * 1000.0, snapshotBytes) : double.PositiveInfinity;

    /// <summary>The pressure at which a member captures.</summary>
    /// <param name="place">Its place among the members in the order of their RaftIds, from 0.</param>
    /// <param name="members">How many there are.</param>
    public static double DueAt(int place, int members) => 1 + (StaggerSpan * place / Math.Max(1, members));
}
