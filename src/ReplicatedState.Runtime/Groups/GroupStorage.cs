using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Persistence;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Posts a group's writes to the storage worker. The shard wakes the worker once, at the end of its turn.</summary>
internal sealed class GroupStorage(StorageWorker worker, Shard shard, GroupId group, GroupMail mail)
{
    /// <summary>The index of the last snapshot that was posted for recording. It may not be durable yet.</summary>
    public ulong LastRecord { get; private set; }

    /// <summary>Writes an operation of the core.</summary>
    public void Write(Persist operation) =>
        Post(new StorageMail { Kind = StorageMailKind.Persist, Group = group, Client = mail, Operation = operation });

    /// <summary>Records a snapshot whose file is durable.</summary>
    public void RecordSnapshot(SnapshotMeta snapshot)
    {
        LastRecord = snapshot.Index;
        Post(new StorageMail { Kind = StorageMailKind.SetSnapshot, Group = group, Client = mail, Snapshot = snapshot });
    }

    /// <summary>Removes entries that a recorded snapshot covers.</summary>
    public void Compact(LogPosition newBase) => Post(new StorageMail { Kind = StorageMailKind.Compact, Group = group, Base = newBase });

    private void Post(in StorageMail write)
    {
        worker.Post(write);
        shard.HasPosted = true;
    }
}
