using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Administration;

/// <summary>An operator's request.</summary>
/// <param name="Action">The requested change.</param>
public sealed record AdministrationOrder(AdministrationAction Action)
{
    /// <summary>
    /// The machine instance, "system" for group 0; null for the only one. Used for transfers, snapshots and versions; members belong to all
    /// groups.
    /// </summary>
    public string? Group { get; init; }

    /// <summary>The member's name. For transfers, the next leader's name; null for the closest voter.</summary>
    public string? Member { get; init; }

    /// <summary>
    /// AddMember: the node's address for peers, host:port. The node is refused if it says that it is elsewhere. Null to add it wherever it
    /// is.
    /// </summary>
    public string? Address { get; init; }

    /// <summary>AddMember: whether the node stays a learner until it is promoted.</summary>
    public bool AsLearner { get; init; }

    /// <summary>RemoveMember: whether to remove it even if too few of the remaining voters are reachable.</summary>
    public bool Force { get; init; }

    /// <summary>ActivateVersion: the machine version; ActivateBehaviorLevel: the level; 2 or more.</summary>
    public int Version { get; init; }

    /// <summary>How long the caller waits, in milliseconds; 1 or more.</summary>
    public int TimeoutMs { get; init; } = 30_000;

    /// <summary>TakeSnapshot: the lowest index that the snapshot may have. This order is never sent to another node.</summary>
    internal ulong IndexMin { get; init; }

    /// <summary>RemoveMember, PromoteMember: the id that had the name when the order arrived; none if that isn't known.</summary>
    internal RaftId MemberId { get; init; }

    /// <summary>Whether the order means the member that has the name when it arrives, and no later one.</summary>
    internal bool IsForOneId => Action is AdministrationAction.RemoveMember or AdministrationAction.PromoteMember;
}
