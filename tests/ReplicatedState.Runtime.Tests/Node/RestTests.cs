using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>What a cluster costs while nobody calls it.</summary>
public sealed class RestTests
{
    private const int Intervals = 10;
    private static readonly int WindowMs = Intervals * TestCluster.Raft.HeartbeatIntervalMs;

    [Theory]
    [InlineData(12, 2)]
    [InlineData(1, 64)]
    public void A_node_sends_each_peer_one_small_frame_an_interval_for_all_groups_that_it_leads_and_one_answer(int machines, int processors)
    {
        TestCluster cluster = Resting(machines, shards: 0, processors);
        int leaders = cluster.Nodes.Count(node => node.Running!.Status.Groups.Any(group => group.Role == RaftRole.Leader));

        long frames = During(cluster, node => node.Transport.Frames);

        Assert.Equal(Intervals * leaders * 2 * 2, frames);
        Assert.InRange(During(cluster, node => node.Transport.Bytes) / frames, 52, 52 + (13 * 40));
    }

    [Theory]
    [InlineData(1, 1, 4)]
    [InlineData(12, 1, 12)]
    [InlineData(1, 16, 8)]
    public void Wake_ups_grow_neither_with_the_groups_of_a_shard_nor_with_empty_shards(int machines, int shards, int frames)
    {
        TestCluster cluster = Resting(machines, shards);

        // In an interval, each node ticks twice on each shard with groups and looks once. Each of the frames takes two turns.
        int timers = 3 * Intervals * ((2 * Math.Min(shards, machines + 1)) + 1);
        Assert.InRange(During(cluster, node => node.Measuring!.Turns), timers, timers + (2 * Intervals * frames));
    }

    [Fact]
    public void Ticks_heartbeats_and_checks_of_the_free_space_allocate_nothing()
    {
        TestCluster cluster = Resting(machines: 3);

        Assert.Equal(0, Enumerable.Range(0, 10).Sum(_ => During(cluster, node => node.Measuring!.Allocated - node.Transport.Allocated)));
    }

    [Fact]
    public void The_first_status_after_a_long_rest_is_current()
    {
        TestCluster cluster = Resting(machines: 1);
        TestNode leader = cluster.Leader;
        cluster.Nodes.First(node => node != leader).Kill();

        cluster.RunFor(5_000);

        Assert.InRange(leader.Group()!.Peers.Max(peer => peer.SilenceMs)!.Value, 4_800, 5_020);
        Assert.Equal(0, leader.Running!.Status.StalledMs);
    }

    private static long During(TestCluster cluster, Func<TestNode, long> count)
    {
        long before = cluster.Nodes.Sum(count);
        cluster.RunFor(WindowMs);
        return cluster.Nodes.Sum(count) - before;
    }

    private static TestCluster Resting(int machines, int shards = 1, int processors = 2)
    {
        var cluster = new TestCluster(3, machines: [.. Enumerable.Range(0, machines).Select(number =>
            new MachineRegistration(number == 0 ? TestCluster.Machine : $"other{number}", StateMachineDefinition.Of<Tally>()))]);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { Shards = shards, Processors = processors };
            node.Measuring = new MeasuringScheduler(cluster.Scheduler);
            node.Start();
        }

        cluster.RunFor(15_005);
        Assert.True(cluster.IsSettled, cluster.Describe());
        return cluster;
    }
}
