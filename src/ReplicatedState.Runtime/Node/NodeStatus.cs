using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Node;

/// <summary>The states of a node.</summary>
public enum NodeState : byte
{
    /// <summary>Created, but not started.</summary>
    Created,

    /// <summary>Runs, but belongs to no cluster yet: waits for its peers to form one, or to be added to one.</summary>
    Waiting,

    /// <summary>Runs as a member of its cluster.</summary>
    Running,

    /// <summary>Takes no more calls and transfers leadership.</summary>
    Stopping,

    /// <summary>Stopped as asked.</summary>
    Stopped,

    /// <summary>Stopped itself after a failure.</summary>
    Failed,
}

/// <summary>The status of a node.</summary>
/// <param name="State">The node's state.</param>
/// <param name="Identity">The node's identity; null before <see cref="ReplicatedNode.Start"/>.</param>
/// <param name="ClusterLabel">The configured cluster_id.</param>
/// <param name="Failure">Why it stopped itself; null if it didn't.</param>
/// <param name="Members">The cluster's members as the node has applied them.</param>
/// <param name="Groups">Its groups, the system group first. At most a tick old.</param>
/// <param name="PendingRequests">Client calls under way.</param>
/// <param name="IsSpaceLow">Whether it refuses writes because the disk is nearly full.</param>
/// <param name="Syncs">Syncs of the log since the start.</param>
/// <param name="PersistedOperations">
/// Operations written since the start. Divided by <paramref name="Syncs"/>, this is the number of operations per sync.
/// </param>
public sealed record NodeStatus(
    NodeState State,
    NodeIdentity? Identity,
    string ClusterLabel,
    NodeFailure? Failure,
    IReadOnlyList<MemberStatus> Members,
    IReadOnlyList<GroupStatus> Groups,
    int PendingRequests,
    bool IsSpaceLow,
    long Syncs,
    long PersistedOperations)
{
    /// <summary>Why it refuses writes for lack of disk space, and what to do; null while there is space.</summary>
    public string? LowSpace { get; init; }

    /// <summary>
    /// Why it takes no part in a cluster, as a message: it waits for its peers, was removed, or is refused by the other nodes. Null while
    /// it takes part.
    /// </summary>
    public string? WaitReason { get; init; }

    /// <summary>Whether it takes no calls, because it has missed a forced recovery or founded a stray cluster.</summary>
    internal bool IsSuperseded { get; init; }

    /// <summary>Whether an operator has drained it: it isn't ready, and leads only if no other voter can.</summary>
    public bool IsDrained { get; init; }

    /// <summary>For how many milliseconds the node has been running.</summary>
    public long UptimeMs { get; init; }

    /// <summary>The number of query results that clients are fetching page by page.</summary>
    public int OpenResults { get; init; }

    /// <summary>The memory of their pages in bytes, including results that are still being built.</summary>
    public long OpenResultBytes { get; init; }

    /// <summary>The bytes of entries, messages and captured states. See <c>advanced.max_memory_usage</c>.</summary>
    public long MemoryBytes { get; init; }

    /// <summary>The free bytes below which the node takes no writes; 0 if space isn't checked.</summary>
    public long LowSpaceBytes { get; init; }

    /// <summary>Writes to the log that wait for the next sync.</summary>
    public int PendingWrites { get; init; }

    /// <summary>For how many milliseconds the present write to the log has waited for the disk; 0 if there is none.</summary>
    public long DiskWaitMs { get; init; }

    /// <summary>Why this node stores no entries at the moment: its disk is nearly full, or hangs. Null if it does.</summary>
    internal string? DiskTrouble { get; init; }

    /// <summary>For how many milliseconds the thread of a group, or the one that maintains the node, is blocked; 0 if none is.</summary>
    public long StalledMs { get; init; }

    /// <summary>The groups whose shard has stood still for so long that other voters may have elected a leader.</summary>
    internal IReadOnlyList<Consensus.GroupId> StalledGroups { get; init; } = [];
}

/// <summary>One member of the cluster as a node sees it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Id">Its RaftId.</param>
/// <param name="PeerAddress">The address for nodes and gRPC clients.</param>
/// <param name="HttpAddress">The address for HTTP clients; may be empty.</param>
/// <param name="IsSelf">Whether it is the asked node.</param>
/// <param name="IsConnected">Whether the asked node has a stream to it; true for itself.</param>
public sealed record MemberStatus(string Name, Consensus.RaftId Id, string PeerAddress, string HttpAddress, bool IsSelf, bool IsConnected)
{
    /// <summary>The machines that its binary has, and the newest version of each, as in its last greeting.</summary>
    public IReadOnlyList<SystemGroup.MemberMachine> Machines { get; init; } = [];

    /// <summary>Its role in the cluster's records: a voter, a learner, or a member that is being removed.</summary>
    public SystemGroup.MemberStanding Standing { get; init; }

    /// <summary>What its operator has noted about it, such as its zone.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = SystemGroup.Member.NoLabels;

    /// <summary>Its <c>advertise_client</c>, as in its last greeting; null if none is known.</summary>
    public string? ClientAddress { get; init; }

    /// <summary>Why the asked node has no stream to it, as a message; null if it has one.</summary>
    public string? Trouble { get; init; }

    /// <summary>Whether the asked node has had no stream to it for longer than a reconnection takes.</summary>
    internal bool IsUnreachable { get; init; }

    /// <summary>How often the asked node has opened its stream to it again.</summary>
    public long Reconnects { get; init; }

    /// <summary>The newest behaviour level that its release knows, as in its last greeting.</summary>
    public int BehaviorLevel { get; init; }
}
