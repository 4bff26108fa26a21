namespace ReplicatedState.AspNetCore.Status;

/// <summary>The response of <c>GET /consensus/status</c>, in snake case on the wire.</summary>
/// <param name="Stats">This node's replica of the machine, or of the system group if the node doesn't have exactly one machine.</param>
/// <param name="Cluster">The cluster as this node knows it.</param>
/// <param name="Replication">The progress of the other members' replicas, as a leader knows it; empty on followers.</param>
/// <param name="Groups">Every group of this node, the system group first.</param>
internal sealed record StatusReport(
    ConsensusStats Stats, ClusterReport Cluster, IReadOnlyList<ReplicationReport> Replication, IReadOnlyList<GroupReport> Groups);

/// <summary>The members of the cluster and their state.</summary>
internal sealed record ClusterReport(
    string Id,
    string? Guid,
    uint Epoch,
    string? Leader,
    ulong Term,
    IReadOnlyList<MemberReport> Nodes,
    int TotalNodes,
    int ActiveNodes,
    bool HasQuorum,
    ulong CommitIndex,
    ulong LastApplied);

/// <summary>
/// One member. <c>machine_versions</c> contains the newest versions that its binary supports. <c>status</c> is <c>active</c> if the queried
/// node has a stream to the member; otherwise, <c>trouble</c> says why not.
/// </summary>
internal sealed record MemberReport(
    string Id,
    string RaftId,
    string Address,
    string HttpAddress,
    string? ClientAddress,
    IReadOnlyDictionary<string, string> Labels,
    string Role,
    string Status,
    IReadOnlyDictionary<string, int> MachineVersions,
    string? Trouble,
    string Standing);

/// <summary>The progress of one follower.</summary>
internal sealed record ReplicationReport(
    string PeerId,
    ulong NextIndex,
    ulong MatchIndex,
    ulong Lag,
    long? LastContactMs,
    string State,
    bool RecentlyActive,
    string? Refusal,
    string? Distrust);

/// <summary>One group on this node.</summary>
internal sealed record GroupReport(
    uint Group,
    string Name,
    string Machine,
    int MachineVersion,
    int BinaryVersion,
    int BehaviorLevel,
    string Role,
    ulong Term,
    string? LeaderId,
    string? LeaderAddress,
    ulong CommitIndex,
    ulong LastApplied,
    ulong FirstLogIndex,
    ulong LastLogIndex,
    ulong SnapshotIndex,
    long SnapshotsInstalled,
    DateTimeOffset LogTime,
    string ApplyHash,
    string? StateHash,
    string? Halted,
    string? Quarantine,
    string? ClockAlarm,
    string? SnapshotTrouble,
    string? EncodingDifference,
    bool HasQuorum,
    IReadOnlyList<ReplicationReport> Replication,
    ulong Lag,
    long BehindMs,
    bool CaughtUp,
    long? SnapshotBytes,
    DateTimeOffset? SnapshotTime);
