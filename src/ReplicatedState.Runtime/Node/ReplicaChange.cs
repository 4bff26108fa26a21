namespace ReplicatedState.Runtime.Node;

internal enum ReplicaChangeKind
{
    SnapshotCreated,
    SnapshotInstalled,
    QuarantineStarted,
    QuarantineEnded,
}

/// <summary>What has happened to this node's replica of a group. A snapshot has an index, a quarantine a reason.</summary>
internal readonly record struct ReplicaChange(ReplicaChangeKind Kind, string Group, ulong? Index = null, string? Reason = null);
