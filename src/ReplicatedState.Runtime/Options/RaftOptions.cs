namespace ReplicatedState.Runtime.Options;

/// <summary>
/// The Raft settings of a node. The defaults here apply only without a host: <c>AddReplicatedState</c> sets these values from the
/// <c>raft.*</c> keys, which have defaults of their own, such as a heartbeat of 100 ms (<c>docs/configuration.md</c>).
/// </summary>
public sealed record RaftOptions
{
    /// <summary>
    /// <c>raft.heartbeat_interval</c> in milliseconds: how often a leader sends heartbeats; at least 2. A tick is half of it. Default:
    /// 1,000.
    /// </summary>
    public int HeartbeatIntervalMs { get; init; } = 1000;

    /// <summary>Milliseconds of a core's tick.</summary>
    internal int TickMs => Math.Max(1, HeartbeatIntervalMs / 2);

    /// <summary>
    /// <c>raft.election_timeout_min</c> in milliseconds; at least twice <see cref="HeartbeatIntervalMs"/>. Default: 5,000.
    /// </summary>
    public int ElectionTimeoutMinMs { get; init; } = 5000;

    /// <summary><c>raft.election_timeout_max</c> in milliseconds; at least <see cref="ElectionTimeoutMinMs"/>. Default: 10,000.</summary>
    public int ElectionTimeoutMaxMs { get; init; } = 10_000;

    /// <summary>
    /// <c>raft.snapshot_interval</c> in milliseconds: a snapshot is taken this long after the first entry behind the last one.
    /// 0: never. Default: 30 minutes.
    /// </summary>
    public long SnapshotIntervalMs { get; init; } = 30 * 60 * 1000;

    /// <summary>
    /// <c>raft.snapshot_replay_time</c> in milliseconds: a snapshot is taken when the entries since the last one took this long to apply,
    /// and a second for each MB of that snapshot. 0: never. Default: 30 seconds.
    /// </summary>
    public long SnapshotReplayMs { get; init; } = 30_000;

    /// <summary>
    /// <c>raft.snapshot_threshold</c>: a snapshot is taken when this many entries were applied since the last one. 0: never. Default:
    /// 10,000.
    /// </summary>
    public long SnapshotThreshold { get; init; } = 10_000;

    /// <summary>
    /// A snapshot is taken when the entries since the last one have more bytes than this, and more than that snapshot. 0: never. Default:
    /// 16 MiB, so that the entries of a small state are compacted before ZoneTree has to write them a second time.
    /// </summary>
    public long SnapshotLogBytes { get; init; } = 16L * 1024 * 1024;

    /// <summary>
    /// <c>raft.log_cache_size</c>: the number of entries that each group keeps in memory for replication. Default: 1,024.
    /// </summary>
    public int LogCacheSize { get; init; } = 1024;

    /// <summary>
    /// The bytes of entries that each group keeps in memory. Whichever limit is reached first counts, this or <see cref="LogCacheSize"/>.
    /// Once all groups together keep as much, they drop the entries that are applied and that no follower waits for.
    /// Default: 32 MiB.
    /// </summary>
    public long LogCacheBytes { get; init; } = 32L * 1024 * 1024;

    /// <summary>
    /// The bytes of a group's entries that may wait for their commit, and again for being applied. Beyond that, the leader refuses commands
    /// as overloaded. Default: 64 MiB.
    /// </summary>
    public long BacklogBytes { get; init; } = 64L * 1024 * 1024;

    /// <summary><c>raft.max_append_entries</c>: the most entries in one Append, 1 to 65,536. Default: 64.</summary>
    public int MaxAppendEntries { get; init; } = 64;

    /// <summary>
    /// <c>raft.trailing_logs</c>: the number of entries before a snapshot that stay in the log, so that a follower that is slightly behind
    /// needs no snapshot. A node with low disk space keeps none. Default: 10,000.
    /// </summary>
    public long TrailingLogs { get; init; } = 10_000;

    /// <summary><c>raft.replication_batch_size</c>: the most proposals that are appended together, 1 to 65,536. Default: 100.</summary>
    public int ReplicationBatchSize { get; init; } = 100;

    /// <summary>
    /// <c>raft.pre_vote</c>: whether a candidate asks in a pre-vote whether it would win, before it starts a new term. Default: true.
    /// </summary>
    public bool PreVote { get; init; } = true;

    /// <summary>
    /// <c>raft.check_quorum</c>: whether a leader steps down when it hears from no quorum. Leases need it. Default: true.
    /// </summary>
    public bool CheckQuorum { get; init; } = true;

    /// <summary>
    /// <c>raft.disable_pipeline</c>: whether a leader waits for the answer to each Append before it sends the follower the next. Default:
    /// false.
    /// </summary>
    public bool DisablePipeline { get; init; }

    /// <summary><c>election.enabled</c>: false for a node that never campaigns by itself. Default: true.</summary>
    public bool MayCampaign { get; init; } = true;

    /// <summary>
    /// <c>election.priority</c>: how much this node is preferred as leader, 0 or more. Leave it equal on all nodes if it doesn't matter.
    /// Default: 0.
    /// </summary>
    public int Priority { get; init; }

    /// <summary>
    /// <c>raft.leader_lease_timeout</c> in milliseconds: after a message from its leader, a voter grants no vote to another candidate for
    /// this long. Meanwhile, the leader answers queries at <see cref="ReadConsistency.Lease"/> without asking a quorum. 0, the default: no
    /// leases. At most <see cref="ElectionTimeoutMinMs"/>.
    /// </summary>
    /// <remarks>
    /// Before you start a node with a lower value, keep it stopped for the duration of the old one: after a restart, a node doesn't know
    /// what it promised before.
    /// </remarks>
    public int LeasePromiseMs { get; init; }

    /// <summary>
    /// <c>raft.max_clock_drift_permille</c>: by how much the monotonic clock of one node may run faster than another's, in thousandths, 0
    /// to 999. Leases are shortened by it. Default: 10.
    /// </summary>
    public int MaxClockDriftPerMille { get; init; } = 10;

    /// <summary>
    /// <c>raft.max_clock_skew</c> in milliseconds: a voter whose wall clock stays further than this from the median of the voters raises an
    /// alarm. 0: never. Default: 500.
    /// </summary>
    public long MaxClockSkewMs { get; init; } = 500;

    /// <summary>
    /// <c>raft.reinstall_quarantined</c>: whether a quarantined replica is reinstalled from a snapshot of the leader without an operator's
    /// order. Default: true.
    /// </summary>
    public bool ReinstallQuarantined { get; init; } = true;

    internal void Validate()
    {
        NodeOptions.Require(HeartbeatIntervalMs >= 2, $"raft.heartbeat_interval is {HeartbeatIntervalMs} ms; it must be at least 2 ms");
        NodeOptions.Require(
            ElectionTimeoutMinMs >= 2L * HeartbeatIntervalMs,
            $"raft.election_timeout_min is {ElectionTimeoutMinMs} ms; it must be at least twice raft.heartbeat_interval "
            + $"({HeartbeatIntervalMs} ms)");
        NodeOptions.Require(
            ElectionTimeoutMaxMs >= ElectionTimeoutMinMs,
            $"raft.election_timeout_max is {ElectionTimeoutMaxMs} ms, less than raft.election_timeout_min ({ElectionTimeoutMinMs} ms)");
        NodeOptions.Require(SnapshotIntervalMs >= 0, "raft.snapshot_interval must not be negative");
        NodeOptions.Require(SnapshotReplayMs >= 0, "raft.snapshot_replay_time must not be negative");
        NodeOptions.Require(SnapshotThreshold >= 0, "raft.snapshot_threshold must not be negative");
        NodeOptions.Require(SnapshotLogBytes >= 0, "the bytes of log before a snapshot must not be negative");
        NodeOptions.Require(MaxClockSkewMs >= 0, "raft.max_clock_skew must not be negative");
        NodeOptions.Require(Priority >= 0, "election.priority must not be negative");
        NodeOptions.Require(LeasePromiseMs >= 0, "raft.leader_lease_timeout must not be negative");
        NodeOptions.Require(
            LeasePromiseMs <= ElectionTimeoutMinMs,
            $"raft.leader_lease_timeout is {LeasePromiseMs} ms, more than raft.election_timeout_min ({ElectionTimeoutMinMs} ms): "
            + "after a leader fails, no other node could be elected until the promises have expired");
        NodeOptions.Require(
            LeasePromiseMs == 0 || CheckQuorum,
            "raft.leader_lease_timeout needs raft.check_quorum: without it, followers that hear a leader still vote for other candidates");
        NodeOptions.Require(MaxClockDriftPerMille is >= 0 and < 1000, "raft.max_clock_drift_permille must be between 0 and 999");
        NodeOptions.Require(LogCacheSize >= 1, "raft.log_cache_size must be at least 1");
        NodeOptions.Require(LogCacheBytes >= 0, "the bytes of the log cache must not be negative");
        NodeOptions.Require(MaxAppendEntries is >= 1 and <= 65_536, "raft.max_append_entries must be between 1 and 65536");
        NodeOptions.Require(BacklogBytes >= 0, "the bytes of the backlog must not be negative");
        NodeOptions.Require(TrailingLogs >= 0, "raft.trailing_logs must not be negative");
        NodeOptions.Require(ReplicationBatchSize is >= 1 and <= 65_536, "raft.replication_batch_size must be between 1 and 65536");
    }
}
