using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Persistence;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Opens a group from its stored data or, if the cluster has just created it, from its first entry.</summary>
internal static class GroupOpening
{
    /// <summary>The term of a group before its first election.</summary>
    public const ulong FirstTerm = 1;

    /// <summary>Opens a group on a shard.</summary>
    /// <exception cref="StorageFailedException">The stored data is inconsistent; the message says what to do.</exception>
    public static GroupReplica Open(GroupServices services, Shard shard, ClusterGroup group)
    {
        StoredGroup stored = services.Stored[group.Id];
        RaftOptions raft = services.Node.Options.Raft;
        GroupReplica? replica = null;
        var log = new GroupLog(
            group.Id, services.Store, stored, raft.LogCacheSize, raft.LogCacheBytes, fetch => services.Fetcher.Post(fetch, replica!.Mail));
        HardState hardState = stored.HardState;
        if (HasNotBegun(stored) && !group.FirstConfiguration.Voters.IsEmpty)
        {
            hardState = BeginWithFirstEntry(services.Storage, group, log);
            shard.HasPosted = true;
        }

        replica = new GroupReplica(services, shard, group, log, new PersistedState(hardState, stored.Snapshot.Index));
        Begin(replica, services);
        return replica;
    }

    /// <summary>
    /// Gives the replica what the disk has. Its apply worker reads the snapshot, if there is one; until then the replica votes and stores,
    /// but applies nothing.
    /// </summary>
    private static void Begin(GroupReplica replica, GroupServices services)
    {
        (GroupParts parts, ClusterGroup group) = (replica.Parts, replica.Description);
        SnapshotMeta snapshot = parts.Log.Snapshot;
        if (parts.Machines is null)
            parts.Machine.Miss(
                $"Group {group.Id} ('{group.Name}') needs the machine '{group.Machine}', which this binary doesn't have. "
                + "Install one that does, and restart.",
                snapshot.Index);
        if (services.Quarantines.FirstOrDefault(record => record.Group == group.Id) is { } quarantine)
            parts.Trust.Resume(quarantine);
        parts.Encoding.Begin();
        if (snapshot.Index > 0)
            parts.Installation.Open(snapshot);
        else if (parts.Machines is { CanReplayWholeLog: true })
            parts.Machine.Fill(parts.Machines.New());
        else if (parts.Machines is not null)
            parts.Installation.OpenWithoutState();
        replica.Publish();
    }

    /// <summary>
    /// True if nothing is stored, or only the term of the first operation: a crash may have come before its entry was written.
    /// </summary>
    private static bool HasNotBegun(StoredGroup stored) => stored is { LastIndex: 0, HardState: { Term: <= FirstTerm, Vote.IsNone: true } };

    /// <summary>
    /// Writes the first entry of a group other than the system group: its configuration. Every member writes the same entry (dissertation
    /// 4: the bootstrap).
    /// </summary>
    /// <remarks>It needs no sync of its own: every later acknowledgement waits for the sync of an operation behind this one.</remarks>
    private static HardState BeginWithFirstEntry(StorageWorker storage, ClusterGroup group, GroupLog log)
    {
        // The first configuration follows the cluster's records at the group's creation.
        Configuration first = group.FirstConfiguration with { Revision = group.CreatedAt };
        var entry = new Entry(1, FirstTerm, EntryKind.Config, 0, Payload.Of(ConfigurationCodec.Encode(first)));
        var hardState = new HardState(FirstTerm, RaftId.None, 1);
        Persist operation = Persist.OfFirstEntries(hardState, [entry], replaceFrom: null);
        log.Take(operation);
        storage.Post(new StorageMail { Kind = StorageMailKind.Bootstrap, Group = group.Id, Operation = operation });
        return hardState;
    }
}
