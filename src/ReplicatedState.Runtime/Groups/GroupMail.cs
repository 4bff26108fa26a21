using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Persistence;
using ReplicatedState.Runtime.Snapshots;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Turns what the storage and snapshot workers report into mail for the group's shard. Any thread.</summary>
internal sealed class GroupMail(GroupReplica replica) : IStorageClient, ISnapshotClient
{
    /// <inheritdoc/>
    public GroupId Id => replica.Id;

    /// <inheritdoc/>
    public GroupStatus Status => replica.Status;

    /// <inheritdoc/>
    public MachineSource? Machines => replica.Parts.Machines;

    /// <inheritdoc/>
    public void OnPersisted(Persist operation) => Post(ShardMail.Persisted(replica, operation));

    /// <inheritdoc/>
    public void OnFetched(LogFetch fetch) => Post(ShardMail.Fetched(replica, fetch));

    /// <inheritdoc/>
    public void OnSnapshotRecorded(SnapshotMeta snapshot) => Post(ShardMail.SnapshotRecorded(replica, snapshot));

    /// <inheritdoc/>
    public void OnSnapshotSaved(StoredSnapshot snapshot) => Post(ShardMail.SnapshotSaved(replica, snapshot));

    /// <inheritdoc/>
    public void OnSnapshotFlawed(ulong index, SnapshotFlaw flaw) => Post(ShardMail.SnapshotFlawed(replica, index, flaw));

    /// <inheritdoc/>
    public void OnSnapshotUnfitting(ulong index) => Post(ShardMail.SnapshotUnfitting(replica, index));

    /// <inheritdoc/>
    public void OnSnapshotOffered(ulong index) => replica.Parts.CatchingUp.OnSnapshotOffered(index);

    /// <inheritdoc/>
    public void OnSnapshotReceived(ReceivedSnapshot snapshot) => Post(ShardMail.SnapshotReceived(replica, snapshot));

    /// <inheritdoc/>
    public void OnSnapshotSent(RaftId to, bool arrived) => Post(ShardMail.SnapshotSent(replica, to, arrived));

    /// <inheritdoc/>
    public void OnSnapshotLost(ulong index) => Post(ShardMail.SnapshotLost(replica, index));

    /// <inheritdoc/>
    public void OnQuarantineKept(QuarantineRecord record) => Post(ShardMail.QuarantineKept(replica, record));

    /// <inheritdoc/>
    public void OnQuarantineReleased(QuarantineRecord record) => Post(ShardMail.QuarantineReleased(replica, record));

    /// <summary>The apply worker has finished a task.</summary>
    public void OnTaskDone(MachineTask task) => Post(ShardMail.TaskDone(replica, task));

    /// <summary>Gives the group a turn of its shard.</summary>
    public void Wake() => Post(ShardMail.Wake(replica));

    private void Post(in ShardMail mail) => replica.Shard.Post(mail);
}
