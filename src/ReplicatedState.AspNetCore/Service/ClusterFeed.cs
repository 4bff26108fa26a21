using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using ReplicatedState.AspNetCore.Administration;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Health;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Service;

/// <summary>Tells readers of each change of leadership and membership that this node sees.</summary>
/// <remarks>
/// It is a hosted service, although it neither starts nor stops anything, because the host creates those before the node starts. So it
/// misses no change.
/// </remarks>
internal sealed class ClusterFeed : IHostedService
{
    private const int BehindMax = 256;
    private readonly ClusterReader _cluster;
    private readonly EventHistory _history;
    private readonly double _electionTimeoutMs;
    private readonly Lock _gate = new();
    private readonly List<Reader<LeadershipInfo>> _ofLeadership = [];
    private readonly List<Reader<IReadOnlyList<NodeInfo>>> _ofMembers = [];
    private bool _wasStalled;
    private volatile bool _hasCaughtUp;

    public ClusterFeed(
        ReplicatedNode node,
        ClusterReader cluster,
        HealthMonitor health,
        NodeConfiguration configuration,
        ClusterEvents events,
        EventHistory history,
        IHostApplicationLifetime lifetime)
    {
        _cluster = cluster;
        _history = history;
        _electionTimeoutMs = configuration.Options.Raft.ElectionTimeoutMin.TotalMilliseconds;
        node.LeadershipChanged += group => Tell(_ofLeadership, () => ClusterReader.LeadershipOf(node.LastStatusOf(group.Group), group));
        node.LeadershipChanged += group => events.OnChanged(() => node.LastStatusOf(group.Group));
        node.RecordsChanged += () => TellOfMembers(node);
        node.RecordsChanged += () => TellOfLeaderNames(node);
        node.RecordsChanged += () => events.OnChanged(() => node.LastStatus);
        node.ConfigurationChanged += group =>
        {
            if (group.Name == cluster.MainGroup)
                TellOfMembers(node);
        };
        health.Changed += failure => events.OnHealthChanged(configuration.NodeName, failure);
        health.Checking += () => events.CheckConnections(() => node.LastStatus);
        health.Checking += () => TellOfStalls(node);
        health.Checking += () => TellOfMembersWithoutLeader(node);
        node.OnSupersededChanged = () => TellOfStalls(node);
        node.OnReplicaChanged = change => events.OnReplicaChanged(configuration.NodeName, change);
        lifetime.ApplicationStarted.Register(() => events.Emit(ConsensusEventKind.NodeStarted, configuration.NodeName));
        lifetime.ApplicationStopping.Register(() =>
        {
            events.Emit(ConsensusEventKind.NodeStopping, configuration.NodeName);
            history.End();
        });
    }

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>The present leadership of a group, and then each change; null for the main group.</summary>
    public async IAsyncEnumerable<LeadershipInfo> LeadershipAsync(
        string? group, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string name = group ?? _cluster.MainGroup;
        LeadershipInfo? last = null;
        await foreach (LeadershipInfo next in ReadAsync(
            _ofLeadership, () => _cluster.Leadership(group), change => change.Group == name, cancellationToken).ConfigureAwait(false))
        {
            // The reader may see a stall that ends before the next health check, and has to learn of that end too.
            if (next is { CurrentRole: "leader", IsLeader: false })
            {
                lock (_gate)
                    _wasStalled = true;
            }

            if (last is not null && IsSame(last, next))
                continue;
            yield return last = next;
        }
    }

    /// <summary>The present members, and then the members after each change.</summary>
    public async IAsyncEnumerable<IReadOnlyList<NodeInfo>> MembersAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string? last = null;
        await foreach (IReadOnlyList<NodeInfo> next in ReadAsync(
            _ofMembers, () => _cluster.Describe(null).Nodes, static _ => true, cancellationToken).ConfigureAwait(false))
        {
            string members = string.Join(' ', next.Select(static member =>
                $"{member.Id}={member.Address}:{member.Port}{(member.Role == "learner" ? "?" : "")}"));
            if (members == last)
                continue;
            last = members;
            yield return next;
        }
    }

    /// <summary>The events from here on.</summary>
    public IAsyncEnumerable<ConsensusEvent> EventsAsync(CancellationToken cancellationToken) => _history.WatchAsync(cancellationToken);

    private static bool IsSame(LeadershipInfo last, LeadershipInfo next) =>
        last.Group == next.Group && last.Term == next.Term && last.LeaderId == next.LeaderId && last.CurrentRole == next.CurrentRole
        && last.IsLeader == next.IsLeader;

    /// <summary>A starting node replays the changes of the past. A reader would take an old removal for a new one.</summary>
    private void TellOfMembers(ReplicatedNode node)
    {
        if (!_hasCaughtUp && node.LastStatusOf(GroupId.System).Groups is not [{ HasCaughtUp: true }])
            return;
        _hasCaughtUp = true;
        Tell(_ofMembers, () => _cluster.Describe(null).Nodes);
    }

    /// <summary>A node that starts without a leader can't catch up, so readers get the members of its own log.</summary>
    private void TellOfMembersWithoutLeader(ReplicatedNode node)
    {
        if (_hasCaughtUp)
            return;

        // Until an election timeout has passed, a leader may only not have been heard yet.
        NodeStatus status = node.LastStatusOf(GroupId.System);
        if (status.UptimeMs > _electionTimeoutMs
            && status.Groups is [{ Leader.IsNone: true } own]
            && own.Applied >= Math.Max(own.Commit, own.LeaderCommit))
            Tell(_ofMembers, () => _cluster.Describe(null).Nodes);
    }

    /// <summary>A new node hears its leader before the records that name it.</summary>
    private void TellOfLeaderNames(ReplicatedNode node)
    {
        lock (_gate)
        {
            // A stopped node has announced that it has no leader, and its status still shows the last one.
            List<Reader<LeadershipInfo>> unaware = _ofLeadership.FindAll(static reader => reader.Last?.LeaderId is null);
            if (unaware.Count == 0 || node.IsStopped)
                return;
            NodeStatus status = node.LastStatus;
            foreach (GroupStatus group in status.Groups.Where(static group => group is { Role: not RaftRole.Leader, Leader.IsNone: false }))
                Tell(unaware, () => ClusterReader.LeadershipOf(status, group));
        }
    }

    /// <summary>A shard that stands still can't report that its groups may have other leaders, nor afterwards that they haven't.</summary>
    private void TellOfStalls(ReplicatedNode node)
    {
        lock (_gate)
        {
            NodeStatus status = node.LastStatus;
            bool isStalled = status.StalledGroups.Count > 0 || status.IsSuperseded; // no group reports a missed recovery either
            if (node.IsStopped || (!isStalled && !_wasStalled))
                return;
            _wasStalled = isStalled;
            foreach (GroupStatus group in status.Groups)
                Tell(_ofLeadership, () => ClusterReader.LeadershipOf(status, group));
        }
    }

    private void Tell<T>(List<Reader<T>> readers, Func<T> describe)
    {
        lock (_gate)
        {
            if (readers.Count == 0)
                return;
            T change = describe();
            foreach (Reader<T> reader in readers.Where(reader => reader.Wants(change)))
                reader.Take(change);
        }
    }

    /// <summary>Reads the present state after the reader was added, so that no change is missed in between.</summary>
    private async IAsyncEnumerable<T> ReadAsync<T>(
        List<Reader<T>> readers, Func<T> present, Predicate<T> wants, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var channel = Channel.CreateBounded<T>(new BoundedChannelOptions(BehindMax)
        {
            FullMode = BoundedChannelFullMode.DropOldest,
            SingleReader = true,
        });
        var reader = new Reader<T>(channel.Writer, wants);
        lock (_gate)
        {
            reader.Take(present());
            readers.Add(reader);
        }

        try
        {
            await foreach (T change in channel.Reader.ReadAllAsync(cancellationToken).ConfigureAwait(false))
                yield return change;
        }
        finally
        {
            lock (_gate)
                readers.Remove(reader);
        }
    }

    /// <summary>Changes are filtered before they are queued, or those of other groups could push the wanted ones out.</summary>
    private sealed record Reader<T>(ChannelWriter<T> Queue, Predicate<T> Wants)
    {
        public T? Last { get; private set; }

        public void Take(T change) => Queue.TryWrite(Last = change);
    }
}
