using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Administration;

/// <summary>An operator's request that has not been answered, and its progress on this node.</summary>
internal sealed class OpenOrder(AdministrationOrder order, long deadlineMs, Action<AdministrationOutcome> answer)
{
    public AdministrationOrder Order { get; set; } = order;

    /// <summary>When the caller stops waiting, by the node's monotonic clock.</summary>
    public long DeadlineMs { get; } = deadlineMs;

    /// <summary>Receives the outcome. Called once.</summary>
    public Action<AdministrationOutcome> Answer { get; } = answer;

    /// <summary>The node that passed it on; none if it was requested here.</summary>
    public RaftId AskedBy { get; init; }

    /// <summary>Its number at the node where it was requested.</summary>
    public ulong Id { get; init; }

    /// <summary>Whether something was proposed or transferred for it, here or possibly on another node.</summary>
    public bool IsBegun { get; set; }

    /// <summary>Whether a change of the records was proposed for it here.</summary>
    public bool IsProposed { get; set; }

    /// <summary>RemoveMember and RetireMachine: whether this node has found the name in the records.</summary>
    public bool IsFound { get; set; }

    /// <summary>A change of members: the <c>MembershipIndex</c> of the records against which it was checked.</summary>
    public ulong CheckedAt { get; set; }

    /// <summary>A change of members, CompareStates: the term in which this node last proposed it.</summary>
    public ulong Term { get; set; }

    /// <summary>The leader that it was passed on to.</summary>
    public RaftId PassedTo { get; set; }

    /// <summary>The first leader that it was passed on to.</summary>
    public RaftId FirstPassedTo { get; set; }

    /// <summary>When this node, as the leader, repeats its proposal.</summary>
    public long RepeatAtMs { get; set; }

    /// <summary>When the order is passed to the same leader again. If this node becomes the leader, it doesn't wait for that.</summary>
    public long PassAgainAtMs { get; set; }

    /// <summary>TransferLeadership: whether this node led and began the transfer.</summary>
    public bool IsHandedOver { get; set; }

    /// <summary>TakeSnapshot: the index that the snapshot must reach. CompareStates: the one behind which states are compared.</summary>
    public ulong SnapshotIndex { get; set; }

    /// <summary>CompareStates: how often this node has ordered the hashes.</summary>
    public int HashOrders { get; set; }

    /// <summary>TakeSnapshot: the trouble that was known before the order.</summary>
    public Node.SnapshotTrouble? TroubleBefore { get; set; }

    /// <summary>AddMember: the id that the records have shown for the name.</summary>
    public RaftId Joining { get; set; }

    /// <summary>ReplaceMember: the id that was proposed here.</summary>
    public RaftId Readmitted { get; set; }

    /// <summary>
    /// ReplaceMember: the time from which on a stream to the recorded node proves that it runs. TransferLeadership: the time from which on
    /// the target's lag counts.
    /// </summary>
    public long SettledAtMs { get; set; }

    /// <summary>ActivateVersion: the trial of the version on this node's replica, once it was begun.</summary>
    public VersionTrial? Trial { get; set; }

    /// <summary>Its outcome if nothing changes until its deadline; null for the general one.</summary>
    public AdministrationOutcome? Obstacle { get; set; }

    /// <inheritdoc cref="Node.GroupOperation.IsRefusalPassing"/>
    public bool IsObstaclePassing { get; set; }
}
