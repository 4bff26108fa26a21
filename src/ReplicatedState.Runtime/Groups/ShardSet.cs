using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>A node's shards, with one of which each group runs. Starts and ends groups as the cluster's records say.</summary>
internal sealed class ShardSet
{
    private readonly GroupDirectory _groups;
    private readonly Shard[] _shards;
    private readonly Action _handedOver;
    private readonly Action _closed;
    private int _toHandOver;
    private int _open;

    /// <summary>Creates the shards.</summary>
    /// <param name="services">What the node provides.</param>
    /// <param name="groups">The groups that run on the node.</param>
    /// <param name="count">The number of shards.</param>
    /// <param name="handedOver">Called when every shard has finished transferring leadership.</param>
    /// <param name="closed">Called once, on the last shard's thread, when all are done after the node has stopped.</param>
    public ShardSet(GroupServices services, GroupDirectory groups, int count, Action handedOver, Action closed)
    {
        _groups = groups;
        _handedOver = handedOver;
        _closed = closed;
        _toHandOver = _open = count;
        _shards = [.. Enumerable.Range(0, count).Select(ordinal => new Shard(services, groups, ordinal, count, OnHandedOver, OnClosed))];
        services.View.Changed += OnRecordsChanged;
        services.Node.LeadershipChanged += group => LeaderPairing.OnRoleChanged(groups, group);
        services.Node.Stopping += Wake;
    }

    /// <summary>The shards.</summary>
    public ReadOnlySpan<Shard> All => _shards;

    /// <summary>The shard that runs a group.</summary>
    public Shard Of(GroupId group) => _shards[IndexOf(group)];

    /// <summary>The position of the shard that runs a group.</summary>
    public int IndexOf(GroupId group) => (int)(group.Value % (uint)_shards.Length);

    /// <summary>Starts the shards' actors.</summary>
    public void Start(IScheduler scheduler)
    {
        foreach (Shard shard in _shards)
            shard.Start(scheduler);
    }

    /// <summary>Posts mail to every shard. Any thread.</summary>
    public void PostToAll(in ShardMail mail)
    {
        foreach (Shard shard in _shards)
            shard.Post(mail);
    }

    private void OnRecordsChanged(SystemState cluster)
    {
        foreach (ClusterGroup group in cluster.Groups.Values.OrderBy(static group => group.Id))
        {
            if (_groups.Find(group.Id) is null)
                Of(group.Id).Post(ShardMail.StartGroup(group));
        }

        HashSet<GroupId> recorded = [.. cluster.Groups.Values.Select(static group => group.Id)];
        foreach (GroupReplica replica in _groups.All)
        {
            if (!recorded.Contains(replica.Id) && cluster.IsRetired(replica.Id))
                replica.Shard.Post(ShardMail.EndGroup(replica));
        }
    }

    private void Wake()
    {
        foreach (Shard shard in _shards)
            shard.Wake();
    }

    /// <summary>A shard has finished transferring leadership, or has got a group to transfer after that.</summary>
    private void OnHandedOver(bool isFinished)
    {
        if (Interlocked.Add(ref _toHandOver, isFinished ? -1 : 1) == 0)
            _handedOver();
    }

    private void OnClosed()
    {
        if (Interlocked.Decrement(ref _open) == 0)
            _closed();
    }
}
