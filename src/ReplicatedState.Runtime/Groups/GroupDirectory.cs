using System.Collections.Concurrent;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Snapshots;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The groups that run on a node, for threads that don't own them. Shards add groups; any thread reads them.</summary>
internal sealed class GroupDirectory : ISnapshotClients
{
    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<uint, GroupReplica> _byId = [];
    private readonly ConcurrentDictionary<string, GroupReplica> _byName = new(StringComparer.Ordinal);
    private GroupReplica[] _replicas = [];

    /// <summary>All groups, in the order of their ids.</summary>
    public ReadOnlySpan<GroupReplica> All => Volatile.Read(ref _replicas);

    /// <summary>Adds a group.</summary>
    public void Add(GroupReplica replica)
    {
        lock (_gate)
        {
            // A retired group of the same name may still be here, or open late on another shard.
            _byName.AddOrUpdate(replica.Description.Name, replica, (_, other) => other.Id > replica.Id ? other : replica);
            _byId[replica.Id.Value] = replica;
            Volatile.Write(ref _replicas, [.. _replicas.Append(replica).OrderBy(static group => group.Id)]);
        }
    }

    /// <summary>Removes a group that was retired.</summary>
    public void Remove(GroupReplica replica)
    {
        lock (_gate)
        {
            Volatile.Write(ref _replicas, [.. _replicas.Where(group => group != replica)]);
            _byId.TryRemove(replica.Id.Value, out _);
            _byName.TryRemove(KeyValuePair.Create(replica.Description.Name, replica));
        }
    }

    /// <summary>The group with an id; null if it doesn't run here (yet).</summary>
    public GroupReplica? Find(GroupId id) => _byId.TryGetValue(id.Value, out GroupReplica? replica) ? replica : null;

    /// <inheritdoc/>
    public ISnapshotClient? FindClient(GroupId group) => Find(group)?.Mail;

    /// <summary>
    /// The group that a client addresses: by the instance's name or, without a name, the only group besides the system group.
    /// </summary>
    public GroupReplica? Find(string? machine)
    {
        if (machine is not null)
            return _byName.TryGetValue(machine, out GroupReplica? named) ? named : null;
        return All switch
        {
            [var only] when only.Id != GroupId.System => only,
            [var system, var only] when system.Id == GroupId.System => only,
            _ => null,
        };
    }
}
