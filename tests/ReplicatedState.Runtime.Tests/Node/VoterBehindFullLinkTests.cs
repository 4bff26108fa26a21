using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Transport;
using static ReplicatedState.Runtime.Tests.Node.Harness.SlowLinks;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>A voter returns while the instances of its leader get more commands than the links carry.</summary>
public sealed class VoterBehindFullLinkTests
{
    [Theory]
    [InlineData(8, 1, 0, 40)]
    [InlineData(40, 1, 0, 40)]
    [InlineData(40, 16, 0, 50)]
    [InlineData(40, 1, 50, 50)]
    [InlineData(40, 16, 200, 50)]
    public void A_voter_that_was_down_catches_up_also_if_an_idle_link_allows_a_burst(
        int instances, int shards, int burstMs, int withinSeconds) =>
        Assert.InRange(ShareWhileCatchingUp(BehindSlowLinks(instances, shards), burstMs, withinSeconds), 0.7, 0.9);

    /// <summary>One group's share varies with the order of events, which many groups average out by themselves.</summary>
    [Fact]
    public void The_voter_of_a_single_group_catches_up_in_several_orders_of_events() => Assert.InRange(
        Enumerable.Range(1, 8).Average(static seed => ShareWhileCatchingUp(BehindSlowLinks(1, seed: (ulong)seed), 50, withinSeconds: 50)),
        0.7,
        0.9);

    [Theory]
    [InlineData(0)]
    [InlineData(500)]
    [InlineData(1000)]
    [InlineData(1500)]
    public void Links_that_were_slow_for_a_while_do_not_leave_the_leader_slow(int startMs)
    {
        TestCluster cluster = BehindSlowLinks(1);
        Func<Lane, int, long> usual = cluster.Network.TransmissionUs!;
        cluster.RunFor(startMs);
        Flood(cluster, 10_000, timeoutMs: 2000, seconds: 4);
        cluster.Network.TransmissionUs = (lane, bytes) => 10 * usual(lane, bytes);
        Flood(cluster, 10_000, timeoutMs: 2000, seconds: 12);
        cluster.Network.TransmissionUs = usual;
        Flood(cluster, 10_000, timeoutMs: 2000, seconds: 3);

        AssertLinkWasUsed(Flood(cluster, 10_000, timeoutMs: 2000), 0.85, 1);
    }

    /// <summary>Asserts that the voter catches up, and returns the share of the link that commands got at first.</summary>
    private static double ShareWhileCatchingUp(TestCluster cluster, int burstMs, int withinSeconds)
    {
        cluster.Network.BurstUs = burstMs * 1000;
        (TestNode leader, TestNode follower) = (cluster.Nodes[0], cluster.Nodes[2]);
        follower.Kill();
        Flood(cluster, 10_000, timeoutMs: 2000, seconds: 6);
        follower.Start();

        double share = ShareOfLink(Flood(cluster, 10_000, timeoutMs: 2000));
        Flood(cluster, 10_000, timeoutMs: 2000, seconds: withinSeconds - Seconds);

        Assert.InRange(AppliedBy(leader) - AppliedBy(follower), -100, 200);
        AssertLinkWasUsed(Flood(cluster, 10_000, timeoutMs: 2000), 0.85, 1);
        return share;
    }

    private static long AppliedBy(TestNode node) => node.Running!.Status.Groups.Sum(static group => (long)group.Applied);
}
