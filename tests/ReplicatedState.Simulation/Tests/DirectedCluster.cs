using ReplicatedState.Consensus;
using ReplicatedState.Testing;
using ReplicatedState.Testing.CoreLevel;

namespace ReplicatedState.Simulation.Tests;

/// <summary>A cluster in which a test decides which messages arrive. Disks and state machines finish at once.</summary>
internal sealed class DirectedCluster : ICoreClusterHost
{
    private readonly List<Message> _underWay = [];
    private readonly Queue<CoreNode> _toPersist = new();
    private readonly Queue<CoreNode> _toApply = new();

    public DirectedCluster(int nodes, CoreConfig template) =>
        Cluster = new CoreCluster(nodes, id => template with { Self = id }, this, new VirtualClock(), new SeededRandom(1));

    public CoreCluster Cluster { get; }

    /// <summary>Nodes are numbered from 1, as in the papers.</summary>
    public CoreNode this[int number] => Cluster.Nodes[number - 1];

    public CoreStatus StatusOf(int number) => this[number].Core!.Status;

    /// <summary>Starts a campaign.</summary>
    public void Campaign(int number)
    {
        Cluster.Campaign(this[number]);
        Work();
    }

    /// <summary>Delivers a leader's heartbeat to one node only, which learns the term.</summary>
    public void HeartbeatTo(int leader, int other)
    {
        DeliverAmong();
        for (int i = 0; i < this[leader].Config.HeartbeatTicks; i++)
            Cluster.Tick(this[leader]);
        Work();
        DeliverOnly(leader, other);
    }

    public void Propose(int number)
    {
        Assert.Equal(ProposeOutcome.Accepted, Cluster.Propose(this[number], commands: 1, bytes: 8).Outcome);
        Work();
    }

    public void Change(int number, ConfigChange change)
    {
        Assert.Equal(ConfigOutcome.Accepted, Cluster.Reconfigure(this[number], change, this[number].Core!.ConfigurationIndex).Outcome);
        Work();
    }

    /// <summary>
    /// Delivers messages between these nodes until there are none left, and drops all others. Without nodes, all are dropped.
    /// </summary>
    public void DeliverAmong(params int[] numbers) => DeliverUntil(() => false, numbers);

    /// <summary>Delivers messages between these nodes until the condition holds. The remaining messages stay in flight.</summary>
    public void DeliverUntil(Func<bool> condition, params int[] numbers)
    {
        while (_underWay.Count > 0 && !condition())
            DeliverNext(m => numbers.Contains((int)m.From.Value) && numbers.Contains((int)m.To.Value));
    }

    /// <summary>Delivers the messages in flight from one node to another, and drops all others and the responses.</summary>
    public void DeliverOnly(int from, int to)
    {
        for (int left = _underWay.Count; left > 0; left--)
            DeliverNext(m => m.From.Value == (ulong)from && m.To.Value == (ulong)to);
        while (_underWay.Count > 0)
            DeliverNext(_ => false);
    }

    /// <summary>Delivers a candidate's vote requests to some voters and their responses, until it leads.</summary>
    public void DeliverVotes(int candidate, params int[] voters) =>
        DeliverUntil(() => StatusOf(candidate).Role == RaftRole.Leader, [candidate, .. voters]);

    private void DeliverNext(Func<Message, bool> arrives)
    {
        Message next = _underWay[0];
        _underWay.RemoveAt(0);
        if (arrives(next))
            Cluster.Deliver(next);
        foreach (Entry entry in next.Entries.Span)
            entry.Release();
        Work();
    }

    void ICoreClusterHost.OnSent(CoreNode from, in Message message)
    {
        Message copy = message;
        copy.Entries = message.Entries.ToArray();
        foreach (Entry entry in copy.Entries.Span)
            entry.Retain();
        _underWay.Add(copy);
    }

    void ICoreClusterHost.OnPersistQueued(CoreNode node) => _toPersist.Enqueue(node);

    void ICoreClusterHost.OnApplyQueued(CoreNode node) => _toApply.Enqueue(node);

    void ICoreClusterHost.OnSnapshotNeeded(CoreNode leader, RaftId follower, SnapshotMeta snapshot) =>
        throw new InvalidOperationException("directed tests compact nothing");

    private void Work()
    {
        while (_toPersist.Count + _toApply.Count > 0)
        {
            if (_toPersist.TryDequeue(out CoreNode? node))
            {
                Cluster.CompletePersists(node, node.Pending.Count);
                Cluster.ReportPersisted(node, onlyLast: true);
            }

            if (_toApply.TryDequeue(out node))
                Cluster.Apply(node);
        }
    }
}
