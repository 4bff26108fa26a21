using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Snapshots;

/// <summary>A group's replica, as the snapshot worker sees it. Called on the worker's thread; must not block.</summary>
internal interface ISnapshotClient
{
    /// <summary>The group.</summary>
    GroupId Id { get; }

    /// <summary>The replica's last published status.</summary>
    GroupStatus Status { get; }

    /// <summary>Makes machines of the group; null if this binary lacks the machine.</summary>
    MachineSource? Machines { get; }

    /// <summary>The file of a captured state is durable.</summary>
    void OnSnapshotSaved(StoredSnapshot snapshot);

    /// <summary>A captured state couldn't be read back and was not kept.</summary>
    void OnSnapshotFlawed(ulong index, SnapshotFlaw flaw);

    /// <summary>A captured state was larger than the free space and was not written.</summary>
    void OnSnapshotUnfitting(ulong index);

    /// <summary>Another node offers a snapshot at this index.</summary>
    void OnSnapshotOffered(ulong index);

    /// <summary>A snapshot has arrived from another node, whole and durable.</summary>
    void OnSnapshotReceived(ReceivedSnapshot snapshot);

    /// <summary>The transfer of a snapshot to another node has ended.</summary>
    void OnSnapshotSent(RaftId to, bool arrived);

    /// <summary>The snapshot at this index is needed, and its file is damaged or missing.</summary>
    void OnSnapshotLost(ulong index);

    /// <summary>A quarantine record is durable.</summary>
    void OnQuarantineKept(QuarantineRecord record);

    /// <summary>A quarantine record has been deleted from the disk.</summary>
    void OnQuarantineReleased(QuarantineRecord record);
}

/// <summary>Finds the replicas that run on a node. Any thread.</summary>
internal interface ISnapshotClients
{
    /// <summary>A group's replica; null if it doesn't run here (yet).</summary>
    ISnapshotClient? FindClient(GroupId group);
}
