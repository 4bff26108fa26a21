using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Persistence;

/// <summary>A group's replica, as the storage worker sees it. Called on the storage thread; must not block.</summary>
internal interface IStorageClient
{
    /// <summary>An operation is durable. The core may reuse it as soon as it knows.</summary>
    void OnPersisted(Persist operation);

    /// <summary>The record of a snapshot is durable.</summary>
    void OnSnapshotRecorded(SnapshotMeta snapshot);

    /// <summary>A read of older entries has ended. Called by the fetcher.</summary>
    void OnFetched(LogFetch fetch);
}
