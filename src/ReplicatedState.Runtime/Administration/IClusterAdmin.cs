using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Administration;

/// <summary>Changes a cluster through any one of its nodes, which passes requests on to the leader. Safe for concurrent use.</summary>
/// <remarks>
/// Every method returns when the change is complete in all groups that it concerns. Otherwise it throws
/// <see cref="AdministrationRefusedException"/> (nothing was changed), <see cref="NoLeaderException"/> (there was no leader to change it),
/// <see cref="NodeStoppedException"/>, or <see cref="CommandOutcomeUnknownException"/> if the change was begun but its end wasn't seen in
/// time. Such a change continues, and a repeated call joins it. Cancelling the token ends only the waiting.
/// </remarks>
public interface IClusterAdmin
{
    /// <summary>What the node knows of itself, its groups and the cluster's members. At most a tick old.</summary>
    NodeStatus Status { get; }

    /// <summary>
    /// Adds a node that runs with an empty data directory and names members of this cluster as its peers. It is a learner at first, and
    /// becomes a voter once it has caught up.
    /// </summary>
    /// <param name="name">Its configured node_id.</param>
    /// <param name="asLearner">Whether it stays a learner until it is promoted.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    ValueTask AddMemberAsync(string name, bool asLearner = false, CancellationToken cancellationToken = default);

    /// <summary>Adds a node like <see cref="AddMemberAsync"/>, and refuses it if it says that it is reached at another address.</summary>
    /// <param name="name">Its configured node_id.</param>
    /// <param name="address">Its address for peers, host:port. A name and an IP address are taken for the same, because names aren't
    /// resolved.</param>
    /// <param name="asLearner">Whether it stays a learner until it is promoted.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="NotSupportedException">The implementation compares no addresses; <see cref="ClusterAdmin"/> does.</exception>
    ValueTask AddMemberAtAsync(string name, string address, bool asLearner = false, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType()} can't compare addresses.");

    /// <summary>Removes a member. A leader that is removed transfers leadership first.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="force">
    /// Whether to begin even if fewer than a majority of the remaining voters is reachable. The removal ends when that majority is back.
    /// It also removes the only voter whose machine is neither halted nor in quarantine.
    /// </param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    ValueTask RemoveMemberAsync(string name, bool force = false, CancellationToken cancellationToken = default);

    /// <summary>Makes a learner a voter, once it has caught up.</summary>
    ValueTask PromoteMemberAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>
    /// Readmits a node whose data directory was wiped, and which is refused under its old name for that reason. The id of its new directory
    /// replaces the old id, which has lost what it promised and never counts again.
    /// </summary>
    ValueTask ReplaceMemberAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Transfers a group's leadership.</summary>
    /// <param name="target">The next leader's name.</param>
    /// <param name="group">The machine instance, "system" for group 0; null for the only machine.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    ValueTask TransferLeadershipAsync(string target, string? group = null, CancellationToken cancellationToken = default);

    /// <summary>Makes a group's leader transfer leadership to the closest voter.</summary>
    /// <param name="group">The machine instance, "system" for group 0; null for the only machine.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    ValueTask StepDownAsync(string? group = null, CancellationToken cancellationToken = default);

    /// <summary>Writes a snapshot of a group on this node, and returns its index.</summary>
    /// <param name="group">The machine instance, "system" for group 0; null for the only machine.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    ValueTask<ulong> TakeSnapshotAsync(string? group = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Makes all replicas of a group hash their whole state at one index, compares the hashes, and returns the index. A replica that
    /// differs from the majority of the voters goes into quarantine, and the call throws <see cref="AdministrationRefusedException"/>. Each
    /// replica walks over its state for this, which pauses its machine.
    /// </summary>
    /// <param name="group">The machine instance, "system" for group 0; null for the only machine.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    ValueTask<ulong> CompareStatesAsync(string? group = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Puts a machine version into effect. From one entry on, which is the same on every replica, commands see it as
    /// <see cref="CommandContext.MachineVersion"/>, and what the version introduced may be called. Refused unless every member's binary has
    /// the version, and also if a higher one is in effect. This can't be undone: from then on, a node with an older binary halts its
    /// replica of the machine.
    /// </summary>
    /// <param name="version">The machine version; 2 or more.</param>
    /// <param name="group">The machine instance; null for the only machine.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    ValueTask ActivateVersionAsync(int version, string? group = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Raises the behaviour level, which determines how this library executes entries. It takes effect in every group from one entry on,
    /// which is the same on every replica. Use it after an upgrade of the library. Refused unless every member's release knows the level,
    /// and also if a higher one is in effect. This can't be undone: from then on, a node with an earlier release halts its replicas of all
    /// machines.
    /// </summary>
    /// <param name="level">The level, 2 or more; null for the newest that the asked node knows.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>
    /// What is in effect now, as a message. It names the groups that stay at level 1, because the version of their machine is above 16 777
    /// 215.
    /// </returns>
    /// <exception cref="NotSupportedException">The implementation knows no levels; <see cref="ClusterAdmin"/> does.</exception>
    ValueTask<string> ActivateBehaviorLevelAsync(int? level = null, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType()} can't raise the behaviour level.");

    /// <summary>
    /// Retires a machine that no member's binary has any more, and discards its state for good. Use it after a deployment that added the
    /// machine was rolled back. Refused while a member's binary has the machine, and below behaviour level 3. If a later binary contains
    /// the machine again, it begins anew.
    /// </summary>
    /// <param name="group">The machine instance.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="NotSupportedException">The implementation can't do it; <see cref="ClusterAdmin"/> can.</exception>
    ValueTask RetireMachineAsync(string group, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType()} can't retire a machine.");
}
