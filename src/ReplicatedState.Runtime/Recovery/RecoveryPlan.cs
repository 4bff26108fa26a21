using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>What a forced recovery will change in a data directory, and which entries are uncertain.</summary>
/// <param name="Node">The node's configured name.</param>
/// <param name="RaftId">The node's id.</param>
/// <param name="Cluster">The cluster's GUID, which stays the same.</param>
/// <param name="Epoch">The current epoch.</param>
/// <param name="NewEpoch">The epoch after the recovery. Nodes of the current epoch are refused then.</param>
/// <param name="Left">The names of the members that are removed. They can rejoin only as new members.</param>
/// <param name="Groups">The groups, the system group first.</param>
/// <param name="IsUnfinished">Whether an earlier recovery was interrupted. Carrying out the plan finishes it.</param>
public sealed record RecoveryPlan(
    string Node,
    RaftId RaftId,
    Guid Cluster,
    uint Epoch,
    uint NewEpoch,
    IReadOnlyList<string> Left,
    IReadOnlyList<GroupRecovery> Groups,
    bool IsUnfinished);

/// <summary>One group of a <see cref="RecoveryPlan"/>.</summary>
/// <param name="Group">The group.</param>
/// <param name="Name">Its name.</param>
/// <param name="Term">The last term that the node knew.</param>
/// <param name="Snapshot">
/// The index of the newest durable snapshot, from which the state is rebuilt; 0 if it is rebuilt from the log alone.
/// </param>
/// <param name="Commit">The commit index that the node knew. The group may have committed more.</param>
/// <param name="Last">The last entry of the log. All entries up to it are kept and become committed.</param>
/// <param name="Configuration">The last configuration in the log.</param>
public sealed record GroupRecovery(
    GroupId Group, string Name, ulong Term, ulong Snapshot, ulong Commit, LogPosition Last, Configuration Configuration)
{
    /// <summary>Why the group would have no state after the recovery; null if its snapshot is intact, or isn't needed.</summary>
    public string? Damage { get; init; }

    /// <summary>
    /// Whether nothing of the group is stored here. Then the group starts empty, and the state that the other members had is lost.
    /// </summary>
    /// <remarks>Each node writes the first entry of a machine's group itself, before it has received anything.</remarks>
    public bool IsEmpty => Last.Index == 0 || (Group != GroupId.System && Last.Index == 1 && Snapshot == 0);

    /// <summary>
    /// The number of entries that are kept although the node doesn't know whether they were committed. Their callers got a reply, or were
    /// told that the outcome is unknown.
    /// </summary>
    public ulong Uncertain => Last.Index - Math.Min(Commit, Last.Index);
}
