using ReplicatedState.Runtime.Cursors;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Persistence;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Snapshots;
using ReplicatedState.Runtime.Space;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Telemetry;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// What a node provides for its groups. Only <see cref="GroupReplica"/> sees all of it, when it puts a group's parts together.
/// </summary>
internal sealed record GroupServices
{
    public required NodeContext Node { get; init; }

    public required NodeMetrics Metrics { get; init; }

    public required TransitionLog Transitions { get; init; }

    public required ClusterView View { get; init; }

    public required MachineCatalog Machines { get; init; }

    public required IScheduler Scheduler { get; init; }

    public required IEntropy Entropy { get; init; }

    public required SlabPool Slabs { get; init; }

    public required MemoryBudget Memory { get; init; }

    public required AdmissionLimit Admission { get; init; }

    public required CursorTable Cursors { get; init; }

    public required DiskSpace Space { get; init; }

    public required LostEntriesGuard LostEntries { get; init; }

    public required CaptureTurn Captures { get; init; }

    public required CommitTurns Commits { get; init; }

    public required ILogStore Store { get; init; }

    public required StoredGroups Stored { get; init; }

    public required DistrustFiles Distrust { get; init; }

    /// <summary>The quarantines that were on the disk at the start.</summary>
    public required IReadOnlyList<QuarantineRecord> Quarantines { get; init; }

    public required SnapshotStore SnapshotFiles { get; init; }

    public required StorageWorker Storage { get; init; }

    public required LogFetcher Fetcher { get; init; }

    public required SnapshotWorker Snapshots { get; init; }

    public required PeerRegistry Peers { get; init; }

    public required PeerSender Sender { get; init; }

    public required Handshake Handshake { get; init; }

    public required SupervisorQueue Supervisor { get; init; }

    public required NodeHeartbeats Heartbeats { get; init; }

    public required EncodingNews EncodingNews { get; init; }
}
