namespace ReplicatedState.AspNetCore;

/// <summary>Timing, batching and log retention: keys <c>raft.*</c>.</summary>
public sealed class RaftSection
{
    /// <summary>How often a leader sends heartbeats. Default: 100 ms.</summary>
    public TimeSpan HeartbeatInterval { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The shortest time without a message from the leader after which a follower campaigns; at least twice the heartbeat interval.
    /// Default: 1 s.
    /// </summary>
    public TimeSpan ElectionTimeoutMin { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The longest such time. Each timeout is a random value between the two, so that nodes rarely campaign at the same time. Default: 2 s.
    /// </summary>
    public TimeSpan ElectionTimeoutMax { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Whether a candidate asks in a pre-vote whether it would win, before it starts a new term (Raft dissertation 9.6). Default: true.
    /// </summary>
    public bool PreVote { get; set; } = true;

    /// <summary>Whether a leader steps down if it hears from no majority within the shortest election timeout. Default: true.</summary>
    public bool CheckQuorum { get; set; } = true;

    /// <summary>A snapshot is taken this long after the first entry behind the last one. Zero: never. Default: 30 minutes.</summary>
    public TimeSpan SnapshotInterval { get; set; } = TimeSpan.FromMinutes(30);

    /// <summary>
    /// A snapshot is taken when the entries since the last one took this long to apply, and a second for each MB of that snapshot. That
    /// limits the time of a restart. Zero: never. Default: 30 seconds.
    /// </summary>
    public TimeSpan SnapshotReplayTime { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// A snapshot is taken after this many applied entries. 0: only the size of the log and the two times count. Default: 0.
    /// </summary>
    public int SnapshotThreshold { get; set; }

    /// <summary>How many entries before a snapshot stay in the log, for followers that are slightly behind. Default: 10,000.</summary>
    public int TrailingLogs { get; set; } = 10_000;

    /// <summary>
    /// How many recent entries of each group are kept in memory for replication. Their bytes are limited too. Default: 1,024.
    /// </summary>
    public int LogCacheSize { get; set; } = 1024;

    /// <summary>The most entries in one message to a follower. Default: 64.</summary>
    public int MaxAppendEntries { get; set; } = 64;

    /// <summary>The most proposals that the leader appends together. Default: 100.</summary>
    public int ReplicationBatchSize { get; set; } = 100;

    /// <summary>
    /// A voter whose wall clock stays further than this from the median of the voters raises an alarm. Zero: never. Default: 500 ms.
    /// </summary>
    public TimeSpan MaxClockSkew { get; set; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// How long after a message from the leader a voter grants no vote to another candidate; at most the shortest election timeout.
    /// Meanwhile, the leader answers queries at <see cref="ReadConsistency.Lease"/> without asking a majority. Zero, the default: the
    /// shortest election timeout if <see cref="AdvancedSection.EnableLeasedReads"/> is true, otherwise no leases.
    /// </summary>
    public TimeSpan LeaderLeaseTimeout { get; set; }

    /// <summary>
    /// By how much the clock of one node may run faster than another's, in thousandths, 0 to 100. Leases are shortened by it. Default: 10.
    /// </summary>
    public int MaxClockDriftPermille { get; set; } = 10;

    /// <summary>
    /// Whether a quarantined replica is reinstalled from a snapshot of the leader without an operator's order. Default: true.
    /// </summary>
    public bool ReinstallQuarantined { get; set; } = true;

    /// <summary>Whether the leader waits for a follower's answer before it sends the next entries. Default: false.</summary>
    public bool DisablePipeline { get; set; }
}
