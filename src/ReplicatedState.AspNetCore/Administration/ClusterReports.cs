namespace ReplicatedState.AspNetCore.Administration;

/// <summary>The response of <c>GET /consensus/cluster/nodes</c>.</summary>
internal sealed record NodeListReport(IReadOnlyList<NodeInfo> Nodes, int Count, int Total, int Active, bool HasQuorum);

/// <summary>The response of <c>GET /consensus/cluster/status</c>. Nodes are healthy if the asked node has a connection to them.</summary>
internal sealed record ClusterStatusReport(
    int TotalNodes,
    int HealthyNodes,
    int UnhealthyNodes,
    bool HasQuorum,
    int QuorumSize,
    int FaultTolerance,
    string? LeaderId,
    ulong Term,
    ulong CommitIndex);

/// <summary>
/// The response of <c>GET /consensus/cluster/quorum</c>. Only voters count. <c>at_risk</c> means that the loss of one more node ends the
/// quorum, and <c>nodes_until_loss</c> how many nodes can be lost before that. <c>no_quorum</c> beside <c>has_quorum</c> means that a
/// majority answers, but can't store commands.
/// </summary>
internal sealed record QuorumReport(
    string? Group,
    string Status,
    bool HasQuorum,
    int TotalNodes,
    int HealthyNodes,
    int QuorumSize,
    int FaultTolerance,
    int NodesUntilLoss);

/// <summary>The response to an addition of a node.</summary>
internal sealed record NodeChangeReport(string Message, string NodeId, NodeInfo? Node);

/// <summary>The response to a removal of a node.</summary>
internal sealed record NodeRemovalReport(string Message, string NodeId);

/// <summary>The response to a transfer of leadership.</summary>
internal sealed record TransferReport(string Message, string? Target, string? LeaderId, ulong Term);

/// <summary>The response of <c>POST /consensus/snapshot</c>.</summary>
internal sealed record SnapshotReport(string Message, ulong Index, ulong Term, long Size, string? Checksum);

/// <summary>A change that goes on without its caller. <c>status</c> is <c>running</c>, <c>done</c> or <c>failed</c>.</summary>
internal sealed record ChangeReport(string Message, string ChangeId, string NodeId, string Status, string? Code, string? Error);

/// <summary>The response to the beginning and the end of a drain.</summary>
internal sealed record DrainReport(string Message, string NodeId, bool Drained);

/// <summary>The response of <c>POST /consensus/compare</c>: all states are equal at the index.</summary>
internal sealed record ComparisonReport(string Message, ulong Index);

/// <summary>The response of <c>GET /consensus/upgrade</c>. Machines are listed by the names of their groups.</summary>
internal sealed record UpgradeReport(VersionReport BehaviorLevel, IReadOnlyDictionary<string, VersionReport> Machines);

/// <summary>A version or level: the one in effect, the newest that all members have, and the newest of each; 0 for none.</summary>
internal sealed record VersionReport(int InEffect, int Available, IReadOnlyDictionary<string, int> Members);

/// <summary>The response to an activation.</summary>
internal sealed record ActivationReport(string Message);
