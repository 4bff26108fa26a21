namespace ReplicatedState.AspNetCore;

/// <summary>What has happened in a cluster.</summary>
public enum ConsensusEventKind
{
    /// <summary>A group has a leader in a new term.</summary>
    LeaderElected,

    /// <summary>This node has failed <c>health.unhealthy_threshold</c> checks in a row.</summary>
    NodeUnhealthy,

    /// <summary>This node is healthy again.</summary>
    NodeHealthy,

    /// <summary>This node has learnt of a member. A node that starts learns of all members.</summary>
    MemberAdded,

    /// <summary>A member has left the cluster.</summary>
    MemberRemoved,
}

/// <summary>An event of the cluster, as one node sees it.</summary>
public sealed class ConsensusEvent
{
    /// <summary>What has happened.</summary>
    public required ConsensusEventKind Kind { get; init; }

    /// <summary>The leader, the member, or this node.</summary>
    public required string NodeId { get; init; }

    /// <summary>The group that has a new leader; null for other events.</summary>
    public string? Group { get; init; }

    /// <summary>Why the node is unhealthy; null for other events.</summary>
    public string? Reason { get; init; }
}
