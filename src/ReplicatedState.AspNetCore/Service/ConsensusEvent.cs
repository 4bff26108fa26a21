namespace ReplicatedState.AspNetCore;

/// <summary>What has happened in a cluster.</summary>
public enum ConsensusEventKind
{
    /// <summary>A group has a leader in a new term, or this node hears a lost leader again.</summary>
    LeaderElected,

    /// <summary>This node has failed <c>health.unhealthy_threshold</c> checks in a row.</summary>
    NodeUnhealthy,

    /// <summary>This node is healthy again.</summary>
    NodeHealthy,

    /// <summary>This node has learnt of a member. A node that starts learns of all members.</summary>
    MemberAdded,

    /// <summary>A member has left the cluster.</summary>
    MemberRemoved,

    /// <summary>A learner has become a voter.</summary>
    MemberPromoted,

    /// <summary>This node has lost its connection to a member. It notices that within <c>health.check_interval</c>.</summary>
    MemberUnreachable,

    /// <summary>This node is connected to an unreachable member again.</summary>
    MemberReachable,

    /// <summary>This node knows no leader of a group any more. The event names the last one.</summary>
    LeaderLost,

    /// <summary>This node's application has started.</summary>
    NodeStarted,

    /// <summary>This node's application stops. No event follows.</summary>
    NodeStopping,

    /// <summary>This node has written a snapshot of a group.</summary>
    SnapshotCreated,

    /// <summary>This node has replaced a group's state by the leader's snapshot.</summary>
    SnapshotInstalled,

    /// <summary>This node's state of a group isn't trusted any more.</summary>
    QuarantineStarted,

    /// <summary>This node's state of a group is trusted again.</summary>
    QuarantineEnded,
}

/// <summary>An event of the cluster, as one node sees it.</summary>
public sealed class ConsensusEvent
{
    /// <summary>What has happened.</summary>
    public required ConsensusEventKind Kind { get; init; }

    /// <summary>The leader, the member, or this node.</summary>
    public required string NodeId { get; init; }

    /// <summary>The group of a leader, a snapshot or a quarantine; null for other events.</summary>
    public string? Group { get; init; }

    /// <summary>Why the node is unhealthy or in quarantine, or why the member is unreachable; null for other events.</summary>
    public string? Reason { get; init; }

    /// <summary>The term of the elected or lost leader; null for other events.</summary>
    public ulong? Term { get; init; }

    /// <summary>The last log entry that the snapshot contains; null for other events.</summary>
    public ulong? Index { get; init; }

    /// <summary>The event's number in this process, from 1. A gap shows that the reader has missed events.</summary>
    public long Sequence { get; internal set; }

    /// <summary>When this node noticed the event, by its wall clock.</summary>
    public DateTimeOffset Time { get; internal set; }

    /// <summary>The event in one line, such as <c>LeaderElected n2, group bank, term 3</c>.</summary>
    public override string ToString() => $"{Kind} {NodeId}"
        + (Group is null ? "" : $", group {Group}")
        + (Term is null ? "" : $", term {Term}")
        + (Index is null ? "" : $", index {Index}")
        + (Reason is null ? "" : $": {Reason}");
}
