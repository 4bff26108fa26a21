using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Node;

/// <summary>One group on one node, as its shard saw it at one moment.</summary>
/// <param name="Group">The group.</param>
/// <param name="Name">The machine instance's name; "system" for group 0.</param>
/// <param name="Machine">The machine's name.</param>
/// <param name="MachineVersion">The machine version in effect at <paramref name="Applied"/>.</param>
/// <param name="Role">The node's role in the group.</param>
/// <param name="Leader">The leader, as far as known.</param>
/// <param name="LeaderName">The leader's name; null if there is none.</param>
/// <param name="LeaderAddress">The leader's address for peers and clients.</param>
/// <param name="Term">The term.</param>
/// <param name="Commit">The commit index as known here.</param>
/// <param name="Applied">The last applied index.</param>
/// <param name="FirstIndex">The first entry of the log.</param>
/// <param name="LastIndex">The last entry of the log.</param>
/// <param name="SnapshotIndex">The index of the newest snapshot; 0 if there is none.</param>
/// <param name="SnapshotsInstalled">Snapshots that were received from a leader and installed since the node started.</param>
/// <param name="LogTimeMs">The log time of the last applied entry, in Unix milliseconds.</param>
/// <param name="ApplyHash">
/// The chained hash of everything that was applied: equal on all replicas with the same <paramref name="Applied"/>.
/// </param>
/// <param name="StateHash">The hash of the state at <paramref name="Applied"/>; null unless it was requested.</param>
/// <param name="HaltReason">Why the machine answers nothing: it has halted, or its state isn't trusted. Null while it is healthy.</param>
/// <param name="Configuration">The members in force: those of the last configuration in the log, committed or not.</param>
/// <param name="CommittedConfiguration">The members of the last configuration that is known to be committed.</param>
/// <param name="Peers">The leader's view of the other members; empty elsewhere.</param>
public sealed record GroupStatus(
    GroupId Group,
    string Name,
    string Machine,
    int MachineVersion,
    RaftRole Role,
    RaftId Leader,
    string? LeaderName,
    string? LeaderAddress,
    ulong Term,
    ulong Commit,
    ulong Applied,
    ulong FirstIndex,
    ulong LastIndex,
    ulong SnapshotIndex,
    long SnapshotsInstalled,
    long LogTimeMs,
    UInt128 ApplyHash,
    UInt128? StateHash,
    string? HaltReason,
    Configuration Configuration,
    Configuration CommittedConfiguration,
    IReadOnlyList<PeerStatus> Peers)
{
    /// <summary>
    /// Which voters' wall clocks are too far from the voters' median, as a message; null while all agree, and on nodes that don't lead.
    /// </summary>
    public string? ClockAlarm { get; init; }

    /// <summary>
    /// Why the state of this replica isn't trusted, as a message that says what to do: its hash differs from other replicas' hashes. The
    /// replica votes and stores, but answers nothing. Null while it is trusted.
    /// </summary>
    public string? Quarantine { get; init; }

    /// <summary>Whether the state was found wrong, and isn't only in doubt. Such a replica leads only until it has a successor.</summary>
    internal bool IsInQuarantine { get; init; }

    /// <summary>The last comparison of whole states that was ordered; null before the first, and on nodes that don't lead.</summary>
    public StateComparison? StateComparison { get; init; }

    /// <summary>
    /// How often the machine has applied or answered on a thread of its own instead of on its shard, because it is slow or not yet known to
    /// be quick. Counted since the node started.
    /// </summary>
    public long ApplyHandOvers { get; init; }

    /// <summary>
    /// The newest version of the machine that this node's binary has; 0 if it lacks the machine. If it is above
    /// <see cref="MachineVersion"/>, it can be activated once every member has it.
    /// </summary>
    public int BinaryVersion { get; init; }

    /// <summary>
    /// The behaviour level in effect at <see cref="Applied"/>: how the library executes entries. Equal on all nodes, whatever their
    /// releases. See <see cref="Administration.IClusterAdmin.ActivateBehaviorLevelAsync"/>.
    /// </summary>
    public int BehaviorLevel { get; init; }

    /// <summary>
    /// For how many microseconds the machine was paused when its state was last captured for a snapshot; 0 before the first.
    /// </summary>
    public long CapturePauseUs { get; init; }

    /// <summary>
    /// How another member's binary encodes the machine differently, although both have the same version of it: a message that names the
    /// type. Null if all known members agree.
    /// </summary>
    public string? EncodingDifference { get; init; }

    /// <summary>The highest commit index that the leader has sent. Its distance from <see cref="Applied"/> is this replica's lag.</summary>
    public ulong LeaderCommit { get; init; }

    /// <summary>For how many milliseconds committed entries have waited to be applied here; 0 if none are waiting.</summary>
    public long BehindMs { get; init; }

    /// <summary>For how many milliseconds the leader has been silent towards this replica; 0 on the leader itself.</summary>
    public long LeaderSilenceMs { get; init; }

    /// <summary>
    /// Whether that is more than two of the longest election timeouts. A node that doesn't campaign, such as a learner, goes on naming its
    /// last leader.
    /// </summary>
    public bool IsLeaderSilent { get; init; }

    /// <summary>For how many milliseconds a slow command or query has kept the machine busy; 0 if none does.</summary>
    public long CallMs { get; init; }

    /// <summary>Whether the replica has applied everything that was committed when the node came back. Until then its calls wait.</summary>
    public bool HasCaughtUp { get; init; }

    /// <summary>The index of the snapshot that the replica is reading to replace its state; null if it reads none.</summary>
    internal ulong? ReadsSnapshotAt { get; init; }

    /// <summary>Whether the group has no work, so that this replica shares its node's heartbeats instead of exchanging its own.</summary>
    public bool IsQuiescent { get; init; }

    /// <summary>The term of the last entry of the log.</summary>
    public ulong LastTerm { get; init; }

    /// <summary>What the replica has done since the node started, and how it has answered calls in the last minute.</summary>
    public GroupActivity Activity { get; init; } = new();

    /// <summary>Why no snapshot of the state can be taken, so that the log grows; null while snapshots work.</summary>
    public SnapshotTrouble? SnapshotTrouble { get; init; }

    /// <summary>Open client sessions.</summary>
    public int Sessions { get; init; }

    /// <summary>Idempotency keys whose replies are kept.</summary>
    public int IdempotencyKeys { get; init; }

    /// <summary>Scheduled commands that haven't fired.</summary>
    public int Timers { get; init; }

    /// <summary>Calls whose entries this node has appended and not applied yet.</summary>
    public int PendingProposals { get; init; }

    /// <summary>Commands that wait outside this leader's log, because its machine has enough to apply.</summary>
    public int QueuedCommands { get; init; }

    /// <summary>The size of the encoded state at the newest snapshot; 0 if there is none.</summary>
    public long StateBytes { get; init; }

    /// <summary>By how many milliseconds this node's wall clock is ahead of the voters' median; null unless it leads.</summary>
    public long? ClockSkewMs { get; init; }
}

/// <summary>How a leader sees one other member.</summary>
/// <param name="Id">The member's id.</param>
/// <param name="Name">Its name, where known.</param>
/// <param name="Match">The last index known to be durable there.</param>
/// <param name="Next">The next index to send.</param>
/// <param name="State">How the leader replicates to it.</param>
/// <param name="RecentlyActive">Whether it was heard from within the current election timeout.</param>
public sealed record PeerStatus(RaftId Id, string? Name, ulong Match, ulong Next, ProgressState State, bool RecentlyActive)
{
    /// <summary>For how many milliseconds it has been silent; null if the leader hasn't heard from it in this term.</summary>
    public long? SilenceMs { get; init; }

    /// <summary>Why it takes no entries, in its own words; null if it takes them, as far as the leader knows.</summary>
    public string? Refusal { get; init; }

    /// <summary>Whether it refuses entries or is far behind, so that no commit can count on it at the moment.</summary>
    internal bool IsStuck { get; init; }

    /// <summary>Whether its disk is full, hangs or has lost entries. Unlike a lag, that doesn't come and go with the load.</summary>
    internal bool CannotStore { get; init; }

    /// <summary>Why its state isn't trusted, in its own words; null if it is, as far as the leader knows.</summary>
    public string? Distrust { get; init; }

    /// <summary>By how many milliseconds its wall clock is ahead of the voters' median; null if that isn't known.</summary>
    public long? ClockSkewMs { get; init; }
}
