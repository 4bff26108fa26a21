using System.Text.Json.Nodes;

namespace ReplicatedState.AspNetCore;

/// <summary>The node of this process and its cluster. Registered by <c>AddReplicatedState</c>; safe for concurrent use.</summary>
/// <remarks>
/// For the commands and queries of a machine, its generated client is usually better, because the compiler checks the calls. This service
/// makes them by name and in JSON, like <c>POST /consensus/apply</c>.
/// <para>
/// It concerns the group of the node's only machine. If the node hosts several machines, name one by <see cref="ForGroup"/>; without that,
/// leadership is the system group's, and calls are refused.
/// </para>
/// </remarks>
public interface IConsensusService
{
    /// <summary>The node_id of this node.</summary>
    string NodeId { get; }

    /// <summary>
    /// Whether this node leads, as far as it knows. Another node may lead already; see <see cref="LeaderElectedBackgroundService"/>.
    /// False while its replica is in quarantine.
    /// </summary>
    bool IsLeader { get; }

    /// <summary>The leader's node_id; null if none is known.</summary>
    string? Leader { get; }

    /// <summary>The term. It only grows.</summary>
    ulong Term { get; }

    /// <summary>This node's role: <c>leader</c>, <c>follower</c>, <c>candidate</c>, <c>precandidate</c> or <c>none</c>.</summary>
    string Role { get; }

    /// <summary>Returns this service for the group of one machine instance.</summary>
    /// <param name="group">The instance's name; <c>system</c> for the group that manages the cluster.</param>
    IConsensusService ForGroup(string group);

    /// <summary>Executes a command exactly once, on whichever node leads.</summary>
    /// <param name="command">The command's name.</param>
    /// <param name="payload">The arguments by name; null for none.</param>
    /// <param name="idempotencyKey">A key under which the command is executed once, however often it is sent; null for none.</param>
    /// <param name="cancellationToken">Ends the waiting; the command may still be executed.</param>
    /// <exception cref="ConsensusException">
    /// The command was refused or failed, or its outcome is unknown: see the derived types.
    /// </exception>
    ValueTask<ConsensusResult> ApplyAsync(
        string command, JsonObject? payload = null, string? idempotencyKey = null, CancellationToken cancellationToken = default);

    /// <summary>Answers a query.</summary>
    /// <param name="query">The query's name; null for the one that is marked <c>[Query(Default = true)]</c>.</param>
    /// <param name="payload">The arguments by name; null for none.</param>
    /// <param name="consistency">How recent the state must be; null for what the query's attribute says.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="ConsensusException">The query was refused or failed: see the derived types.</exception>
    ValueTask<ConsensusResult> ReadAsync(
        string? query, JsonObject? payload = null, ReadConsistency? consistency = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Adds a node to the cluster, and returns when it is a member. Waits up to 30 s for a node that isn't up yet. The node must run with
    /// an empty data directory and name members of this cluster as its peers.
    /// </summary>
    /// <param name="nodeId">Its node_id.</param>
    /// <param name="address">The name or IP address at which nodes reach it. It is compared with what the node says of itself.</param>
    /// <param name="port">Its port for nodes.</param>
    /// <param name="cancellationToken">Ends the waiting; the change continues.</param>
    /// <exception cref="AdministrationRefusedException">The node wasn't added; the exception has the reason.</exception>
    /// <exception cref="CommandOutcomeUnknownException">The change continues. The same call joins it.</exception>
    ValueTask<NodeInfo> AddNodeAsync(string nodeId, string address, int port, CancellationToken cancellationToken = default);

    /// <summary>Removes a node from the cluster.</summary>
    /// <param name="nodeId">Its node_id.</param>
    /// <param name="force">Whether to remove it even if too few of the remaining voters can be reached, or none has a usable state.</param>
    /// <param name="cancellationToken">Ends the waiting; the change continues.</param>
    /// <exception cref="AdministrationRefusedException">The node wasn't removed; the exception has the reason.</exception>
    ValueTask RemoveNodeAsync(string nodeId, bool force = false, CancellationToken cancellationToken = default);

    /// <summary>Transfers leadership to another node, and returns when that node leads.</summary>
    /// <param name="nodeId">Its node_id.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="AdministrationRefusedException">The node can't lead; the exception has the reason.</exception>
    ValueTask<LeadershipInfo> TransferLeadershipAsync(string nodeId, CancellationToken cancellationToken = default);

    /// <summary>Makes the leader transfer leadership to the voter that is closest to it, and returns when that node leads.</summary>
    /// <exception cref="AdministrationRefusedException">No other voter can lead.</exception>
    ValueTask<LeadershipInfo> StepDownAsync(CancellationToken cancellationToken = default);

    /// <summary>Writes a snapshot on this node, and returns when it is on the disk.</summary>
    /// <exception cref="AdministrationRefusedException">No snapshot can be taken; the exception has the reason.</exception>
    ValueTask<SnapshotInfo> SnapshotAsync(CancellationToken cancellationToken = default);

    /// <summary>Returns the cluster, as this node knows it.</summary>
    ClusterInfo GetClusterInfo();

    /// <summary>Returns the state and the statistics of this node. Measures the files of the data directory.</summary>
    ConsensusStats GetStats();

    /// <summary>Returns the health of this node, with every check.</summary>
    ConsensusHealth GetHealthStatus();

    /// <summary>Returns if this node can take calls.</summary>
    /// <exception cref="NodeNotReadyException">It can't; the message says why.</exception>
    ValueTask HealthCheckAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns the present leadership, and then each change of leader, role or term that this node sees. A reader that is more than 256
    /// changes behind misses the oldest ones.
    /// </summary>
    /// <param name="cancellationToken">Ends the sequence. In a request, link it with <c>ApplicationStopping</c>.</param>
    IAsyncEnumerable<LeadershipInfo> WatchLeadershipAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns the present members, and then the members after each change. A reader that is more than 256 changes behind misses the oldest
    /// ones. On a node that is starting, the first list may be empty or old; the next one comes when the node has caught up, or at a
    /// health check without a leader, unless the node knows that its log is behind.
    /// </summary>
    /// <param name="cancellationToken">Ends the sequence. In a request, link it with <c>ApplicationStopping</c>.</param>
    IAsyncEnumerable<IReadOnlyList<NodeInfo>> WatchMembershipAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns the events of all groups from the start of the enumeration on, as far as <c>events.*</c> selects them. A reader that is more
    /// than 256 events behind misses the oldest ones. The sequence ends when the application stops.
    /// </summary>
    /// <param name="cancellationToken">Ends the sequence.</param>
    IAsyncEnumerable<ConsensusEvent> WatchEventsAsync(CancellationToken cancellationToken = default);
}
