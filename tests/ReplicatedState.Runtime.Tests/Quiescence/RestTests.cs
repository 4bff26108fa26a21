using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Wire;
using static ReplicatedState.Runtime.Tests.Quiescence.IdleCluster;

namespace ReplicatedState.Runtime.Tests.Quiescence;

/// <summary>What a cluster costs while nobody calls it.</summary>
public sealed class RestTests
{
    private const int Intervals = PeriodMs / IntervalMs;
    private const int SpaceChecks = 1;

    [Theory]
    [InlineData(1, 1)]
    [InlineData(40, 1)]
    [InlineData(40, 4)]
    public void A_node_sends_each_peer_one_small_frame_an_interval_for_all_groups_of_all_shards(int machines, int shards)
    {
        TestCluster cluster = Resting(machines, shards);
        int pairs = Leaders(cluster) == 1 ? 2 : 3;

        Assert.Equal(Intervals * 2 * pairs, During(cluster, node => node.Transport.FramesOf(FrameKind.NodeHeartbeat)));
        long bytes = During(cluster, node => node.Transport.BytesOf(FrameKind.NodeHeartbeat)) / (Intervals * 2 * pairs);
        Assert.InRange(bytes - FrameHeader.Size, 3, 2 * (2 + (machines / 8)));

        // Once a period, each shard sends the heartbeats of its groups, and gets the answers.
        Assert.InRange(During(cluster, node => node.Transport.FramesOf(FrameKind.Messages)), 4, Leaders(cluster) * shards * 4);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(40, 1)]
    [InlineData(40, 4)]
    public void One_timer_wakes_a_node_once_an_interval(int machines, int shards)
    {
        TestCluster cluster = Resting(machines, shards);

        // Once a period, the free space is checked, and a shard ticks and handles up to four frames, each in two turns.
        int ofPeriod = 3 * (SpaceChecks + (shards * (1 + (2 * 4))));
        Assert.InRange(During(cluster, node => node.Measuring!.Turns), 3 * Intervals, (3 * Intervals) + ofPeriod);
    }

    [Fact]
    public void An_interval_of_250_ms_needs_no_further_timer()
    {
        var raft = TestCluster.Raft with { HeartbeatIntervalMs = 250, ElectionTimeoutMinMs = 2_000, ElectionTimeoutMaxMs = 4_000 };
        TestCluster cluster = Start(configure: node =>
        {
            node.Options = node.Options with { Raft = raft, Shards = 1 };
            node.Measuring = new MeasuringScheduler(node.Actors);
        });
        cluster.RunFor(250_005);
        long before = cluster.Nodes.Sum(static node => node.Measuring!.Turns);

        cluster.RunFor(Intervals * 250);

        int besides = 3 * (13 + 1 + (2 * 4)); // checks of the free space, and the shard's turns of a period
        Assert.InRange(cluster.Nodes.Sum(static node => node.Measuring!.Turns) - before, 3 * Intervals, (3 * Intervals) + besides);
    }

    [Theory]
    [InlineData(12, 2)]
    [InlineData(1, 64)]
    public void Without_quiescence_the_heartbeats_of_a_shard_share_a_frame_and_so_do_the_answers(int machines, int processors)
    {
        TestCluster cluster = Resting(machines, shards: 0, quiesces: false, processors);

        long frames = During(cluster, node => node.Transport.Frames);

        Assert.Equal(Intervals * Leaders(cluster) * 2 * 2, frames);
        Assert.InRange(During(cluster, node => node.Transport.Bytes) / frames, 52, 52 + (13 * 40));
    }

    [Theory]
    [InlineData(1, 1, 4)]
    [InlineData(12, 1, 12)]
    [InlineData(1, 16, 8)]
    public void Without_quiescence_wake_ups_grow_neither_with_the_groups_of_a_shard_nor_with_empty_shards(
        int machines, int shards, int frames)
    {
        TestCluster cluster = Resting(machines, shards, quiesces: false);

        // In an interval, each node ticks twice on each shard with groups and looks once. Each of the frames takes two turns.
        int timers = 3 * ((Intervals * ((2 * Math.Min(shards, machines + 1)) + 1)) + SpaceChecks);
        Assert.InRange(During(cluster, node => node.Measuring!.Turns), timers, timers + (2 * Intervals * frames));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Ticks_heartbeats_and_checks_of_the_free_space_allocate_nothing(bool quiesces)
    {
        TestCluster cluster = Resting(machines: 3, quiesces: quiesces);

        long allocated = During(
            cluster, node => node.Measuring!.Allocated + node.Transport.AllocatedToReceive - node.Transport.Allocated, 2 * PeriodMs);

        Assert.Equal(0, allocated);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Followers_stop_offering_each_other_the_cluster_that_they_have_formed(ulong seed)
    {
        TestCluster cluster = Quiescent(nodes: 5, seed: seed);

        Assert.Equal(0, During(cluster, node => node.Transport.FramesOf(FrameKind.Formation)));
    }

    [Fact]
    public void The_first_status_after_a_long_rest_is_current()
    {
        TestCluster cluster = Resting(machines: 1);
        TestNode leader = cluster.Leader;
        cluster.Follower().Kill();

        cluster.RunFor(5_000);

        Assert.InRange(leader.Group()!.Peers.Max(peer => peer.SilenceMs)!.Value, 4_800, 5_020);
        Assert.Equal(0, leader.Running!.Status.StalledMs);
    }

    private static int Leaders(TestCluster cluster) =>
        cluster.Nodes.Count(node => node.Running!.Status.Groups.Any(group => group.Role == RaftRole.Leader));

    private static long During(TestCluster cluster, Func<TestNode, long> count, int ms = PeriodMs)
    {
        long before = cluster.Nodes.Sum(count);
        cluster.RunFor(ms);
        return cluster.Nodes.Sum(count) - before;
    }

    private static TestCluster Resting(int machines, int shards = 1, bool quiesces = true, int processors = 2)
    {
        TestCluster cluster = Start(machines: machines, configure: node =>
        {
            var advanced = new AdvancedOptions { Quiescence = quiesces };
            node.Options = node.Options with { Shards = shards, Processors = processors, Advanced = advanced };
            node.Measuring = new MeasuringScheduler(node.Actors);
        });

        // Between two of the followers' reports, whose pauses double.
        cluster.RunFor(quiesces ? 20_005 : 15_005);
        Assert.True(cluster.IsSettled, cluster.Describe());
        return cluster;
    }
}
