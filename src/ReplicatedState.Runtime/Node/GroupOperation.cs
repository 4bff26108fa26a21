namespace ReplicatedState.Runtime.Node;

/// <summary>The operations that an operator can request from one group.</summary>
public enum GroupOperationKind : byte
{
    /// <summary>Return its status, with the hash of its state.</summary>
    Inspect,

    /// <summary>Transfer leadership to another member; answered when the transfer has begun.</summary>
    TransferLeadership,

    /// <summary>Take a snapshot now; answered when it has begun.</summary>
    Snapshot,

    /// <summary>Make all replicas hash their state at one index. Only the leader can do this; answered when it has begun.</summary>
    CompareStates,

    /// <summary>
    /// Run the migrations to a machine version on a copy of the state. The refusal is the exception that they threw; it is null if they
    /// threw none, or if there is no machine to try them on.
    /// </summary>
    TryVersion,
}

/// <summary>An operator's request to one group on one node. Adapters derive from it.</summary>
public abstract class GroupOperation
{
    /// <summary>The operation.</summary>
    public GroupOperationKind Kind { get; init; }

    /// <summary>The machine instance; null for the only one, "system" for group 0.</summary>
    public string? Machine { get; init; }

    /// <summary>TransferLeadership: the new leader's name; null for the member that is closest.</summary>
    public string? Target { get; init; }

    /// <summary>TryVersion: the machine version.</summary>
    public int Version { get; init; }

    /// <summary>Whether a transfer is refused, rather than made to a voter that might not serve at once.</summary>
    internal bool NeedsReadySuccessor { get; init; }

    /// <summary>Whether the refusal may end by itself within a few heartbeats. Set before the answer.</summary>
    internal bool IsRefusalPassing { get; set; }

    /// <summary>Receives the answer. Called exactly once, on a thread of the node; must not block.</summary>
    /// <param name="status">The group after the operation; null if the node has no such group or is stopping.</param>
    /// <param name="refusal">Why it wasn't done; null if it was.</param>
    public abstract void Complete(GroupStatus? status, string? refusal);
}
