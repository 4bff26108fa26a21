namespace ReplicatedState;

/// <summary>Why the cluster refused an administrative change.</summary>
public enum AdministrationRefusal
{
    /// <summary>The cluster has no member with that name.</summary>
    UnknownMember = 0,

    /// <summary>The cluster already has a member with that name.</summary>
    MemberExists = 1,

    /// <summary>
    /// No node with that name has contacted the cluster. The node must run, and its configuration must name nodes of this cluster as peers.
    /// </summary>
    NodeNotSeen = 2,

    /// <summary>Another membership change is still in progress.</summary>
    ChangeInProgress = 3,

    /// <summary>The remaining members would have no quorum, because too few of them are reachable. Or none has a usable state.</summary>
    QuorumAtRisk = 4,

    /// <summary>The node has no group with that name.</summary>
    UnknownGroup = 5,

    /// <summary>No other voter is up to date enough to become the leader.</summary>
    NoEligibleVoter = 6,

    /// <summary>The current state of the cluster's records doesn't allow the change; the message gives the reason.</summary>
    Rejected = 7,
}
