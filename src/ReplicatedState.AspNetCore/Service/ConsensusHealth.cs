namespace ReplicatedState.AspNetCore;

/// <summary>The health of a node, with every check.</summary>
public sealed class ConsensusHealth
{
    /// <summary>Whether the node can take calls.</summary>
    public bool Healthy { get; init; }

    /// <summary>
    /// <c>healthy</c>; <c>degraded</c> if the node takes calls and something needs an operator's attention; otherwise <c>unhealthy</c>.
    /// </summary>
    public required string Status { get; init; }

    /// <summary>Why the node is unhealthy; null if it isn't.</summary>
    public string? Error { get; init; }

    /// <summary>Whether the node leads.</summary>
    public bool Leader { get; init; }

    /// <summary>Whether a majority of the voters can commit commands, as far as the node knows.</summary>
    public bool HasQuorum { get; init; }

    /// <summary>The number of members.</summary>
    public int TotalNodes { get; init; }

    /// <summary>The number of members to which the node has a connection, itself included.</summary>
    public int ActiveNodes { get; init; }

    /// <summary>The checks.</summary>
    public IReadOnlyList<ConsensusHealthCheck> Details { get; init; } = [];

    /// <summary>When the checks were made.</summary>
    public DateTimeOffset LastCheck { get; init; }

    /// <summary>The result of each check by its name.</summary>
    public IReadOnlyDictionary<string, bool> Checks { get; init; } = new Dictionary<string, bool>();
}

/// <summary>One check of a node.</summary>
public sealed class ConsensusHealthCheck
{
    /// <summary>
    /// <c>raft_node</c>, <c>leader</c>, <c>quorum</c>, <c>storage</c>, <c>transport</c>, <c>replication</c> or <c>machines</c>.
    /// </summary>
    public required string Name { get; init; }

    /// <summary>Whether the check passed.</summary>
    public bool Healthy { get; init; }

    /// <summary>What was found.</summary>
    public string? Message { get; init; }

    /// <summary>Why the check failed; null if it passed.</summary>
    public string? Error { get; init; }

    /// <summary>When the check was made.</summary>
    public DateTimeOffset CheckedAt { get; init; }
}
