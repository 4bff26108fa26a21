using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Distrust;

/// <summary>A snapshot replaces the log only when a majority has confirmed its state, so a wrong state isn't passed on.</summary>
[Collection("diverging")]
public sealed class SnapshotConfirmationTests : IDisposable
{
    private const int Threshold = 20;

    private static RaftOptions Raft => TestCluster.Raft with { SnapshotThreshold = Threshold, TrailingLogs = 0 };

    public void Dispose() => DivergingTally.Divergence = 0;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_voter_that_needs_a_snapshot_decides_between_two_replicas_that_differ(bool isLeaderWrong)
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode wrong, Raft);
        if (isLeaderWrong)
            DivergingCluster.MakeLeader(cluster, wrong);
        TestNode behind = cluster.Nodes.First(node => node != wrong && !node.Leads());
        TestNode right = cluster.Nodes.Single(node => node != wrong && node != behind);
        behind.Kill();
        cluster.RunFor(2_000);
        Add(cluster, 2 * Threshold);
        cluster.RunUntil(() => wrong.Group()!.FirstIndex > Threshold && right.Group()!.FirstIndex > Threshold);
        ulong lastRight = wrong.Group()!.Applied;

        DivergingTally.Divergence = 1;
        Add(cluster, 2 * Threshold);
        DivergingTally.Divergence = 0;
        cluster.RunFor(2_000);
        Assert.All([wrong, right], node => Assert.InRange(node.Group()!.SnapshotIndex, 1UL, lastRight));
        behind.Start();

        cluster.RunUntil(() => cluster.Nodes.All(static node => node.Group() is { Quarantine: null }) && cluster.IsSettled);
        cluster.AssertReplicasBecomeEqual();
        Assert.Equal((1, 0), (wrong.Group()!.Activity.Quarantines, right.Group()!.Activity.Quarantines));
        Assert.All(cluster.Nodes, static node => Assert.Equal(4 * Threshold, TotalOn(node)));
    }

    [Fact]
    public void A_leader_that_diverges_unobserved_does_not_pass_its_state_to_a_lagging_follower()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode wrong, Raft);
        DivergingCluster.MakeLeader(cluster, wrong);
        (TestNode behind, TestNode right) = (cluster.Nodes[0], cluster.Nodes[1]);
        behind.Kill();
        cluster.RunFor(2_000);
        DivergingTally.Divergence = 1;
        TestCall last = Send(wrong, 2 * Threshold);
        cluster.RunUntil(() => last.IsComplete);
        right.Kill(); // before it reports a hash
        DivergingTally.Divergence = 0;
        cluster.RunFor(100);

        behind.Start();
        cluster.RunUntil(() => behind.Group() is { Quarantine: not null });
        right.Start();

        cluster.RunUntil(() => cluster.Nodes.All(static node => node.Group() is { Quarantine: null }) && cluster.IsSettled);
        Assert.Equal(0, behind.Group()!.SnapshotsInstalled);
        Assert.All(cluster.Nodes, static node => Assert.Equal(2 * Threshold, TotalOn(node)));
    }

    [Fact]
    public void Every_member_records_its_snapshot_in_a_group_that_has_become_idle()
    {
        TestCluster cluster = DivergingCluster.Start(5, out _, Raft);

        Add(cluster, 2 * Threshold);

        cluster.RunUntil(() => cluster.Nodes.All(static node => node.Group()!.FirstIndex > Threshold), withinMs: 500);
    }

    [Fact]
    public void Without_a_confirmation_the_log_grows_to_about_four_times_its_limit()
    {
        TestCluster cluster = StartWithoutWitness(Raft with { ReinstallQuarantined = false }, out _);
        TestNode leader = cluster.Leader;
        ulong longest = 0;

        for (int i = 0; i < 12 * Threshold; i++)
        {
            Add(cluster, 1);
            longest = Math.Max(longest, leader.Group()!.LastIndex - leader.Group()!.SnapshotIndex);
        }

        Assert.InRange(longest, (4UL * Threshold) - 2, (4UL * Threshold) + 2);
        Assert.Equal(leader.Group()!.Activity.Snapshots, leader.Log.Count("no majority has confirmed"));
    }

    [Fact]
    public void The_interval_ends_the_wait_in_an_idle_group()
    {
        TestCluster cluster = StartWithoutWitness(Raft with { ReinstallQuarantined = false, SnapshotIntervalMs = 10_000 }, out _);
        Add(cluster, 2 * Threshold);

        cluster.RunFor(19_000);
        Assert.Equal(0UL, cluster.Leader.Group()!.SnapshotIndex);

        cluster.RunUntil(() => cluster.Leader.Group()!.SnapshotIndex > Threshold, withinMs: 2_000);
    }

    [Fact]
    public void Machines_that_are_busy_without_a_pause_have_their_snapshots_confirmed()
    {
        TestCluster cluster = DivergingCluster.Start(3, out _, Raft);

        // Each worker finishes one batch, and gets the next one in the same turn of its shard.
        for (int i = 0; i < 3 * Threshold; i++)
        {
            foreach (TestNode node in cluster.Nodes)
            {
                int batches = i == 0 ? 0 : 1;
                node.Actors.Release();
                node.Actors.Hold(name => name.StartsWith("apply", StringComparison.Ordinal) && batches-- <= 0);
            }

            cluster.RunFor(20);
            Send(cluster.Leader, 1);
            cluster.RunFor(20);
        }

        Assert.All(cluster.Nodes, static node => Assert.NotEqual(0UL, node.Group()!.SnapshotIndex));
        Assert.All(cluster.Nodes, static node => Assert.Equal(0, node.Log.Count("no majority has confirmed")));
    }

    [Fact]
    public void An_ordered_snapshot_waits_for_no_confirmation_and_ends_the_wait_of_another()
    {
        TestCluster cluster = StartWithoutWitness(Raft with { ReinstallQuarantined = false }, out _);
        TestNode leader = cluster.Leader;
        Add(cluster, 2 * Threshold);
        Add(cluster, 1);
        Assert.Equal(0UL, leader.Group()!.SnapshotIndex);

        leader.Carry(GroupOperationKind.Snapshot);

        cluster.RunUntil(() => leader.Group()!.SnapshotIndex == leader.Group()!.Applied, withinMs: 500);
    }

    [Fact]
    public void A_quarantined_replica_is_reinstalled_although_no_other_voter_is_up_to_confirm_the_snapshot()
    {
        TestCluster cluster = StartWithoutWitness(Raft with { ReinstallQuarantined = false }, out TestNode quarantined);
        Add(cluster, 1);

        quarantined.Kill();
        quarantined.Options = quarantined.Options with { Raft = Raft };
        quarantined.Start();

        cluster.RunUntil(() => quarantined.Group() is { Quarantine: null, SnapshotsInstalled: 1 }, withinMs: 3_000);
    }

    [Fact]
    public void A_quarantined_replica_is_reinstalled_although_the_leader_takes_snapshots_faster_than_it_sends_one()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging, Raft);
        cluster.Network.TransmissionUs = static (lane, _) => lane == Transport.Lane.Snapshot ? 400_000 : 0;
        DivergingTally.Divergence = 1;
        Add(cluster, 1);
        cluster.RunUntil(() => diverging.Group()!.Quarantine is not null);
        DivergingTally.Divergence = 0;

        for (int round = 0; round < 50; round++)
            Add(cluster, 2 * Threshold);

        Assert.Equal((null, 1L), (diverging.Group()!.Quarantine, diverging.Group()!.SnapshotsInstalled));
    }

    /// <summary>A leader commits with a follower in quarantine, which reports no hashes. The third voter is down.</summary>
    private static TestCluster StartWithoutWitness(RaftOptions raft, out TestNode quarantined)
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging, raft);
        DivergingTally.Divergence = 1;
        Add(cluster, 1);
        cluster.RunUntil(() => cluster.Leader.Group()!.Peers.Any(static peer => peer.Distrust is not null));
        DivergingTally.Divergence = 0;
        cluster.Nodes.Single(node => node != diverging && !node.Leads()).Kill();
        cluster.RunFor(2_000);
        quarantined = diverging;
        return cluster;
    }

    /// <summary>Adds 1 so many times at once, and lets the ticks that follow take a snapshot.</summary>
    private static void Add(TestCluster cluster, int times)
    {
        TestCall last = Send(cluster.Leader, times);
        cluster.RunUntil(() => last.IsComplete);
        Assert.Equal(ReplyStatus.Ok, last.Status);
        cluster.RunFor(100);
    }

    private static TestCall Send(TestNode leader, int times) =>
        Enumerable.Range(0, times).Select(_ => leader.Command(Tally.Add("a", 1))).ToList()[^1];

    private static long TotalOn(TestNode node) => node.Query(Tally.TotalOf("a"), ReadConsistency.Local).Number;
}
