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
    [InlineData(1, 1, 50, 50, 0.6)] // a single group's share varies from 0.65 to 0.76 with the order of events
    [InlineData(40, 1, 50, 50)]
    [InlineData(40, 16, 200, 50)]
    public void A_voter_that_was_down_catches_up_also_if_an_idle_link_allows_a_burst(
        int instances, int shards, int burstMs, int withinSeconds, double leastShare = 0.7)
    {
        TestCluster cluster = BehindSlowLinks(instances, shards);
        cluster.Network.BurstUs = burstMs * 1000;
        (TestNode leader, TestNode follower) = (cluster.Nodes[0], cluster.Nodes[2]);
        follower.Kill();
        Flood(cluster, 10_000, timeoutMs: 2000, seconds: 6);
        follower.Start();

        AssertLinkWasUsed(Flood(cluster, 10_000, timeoutMs: 2000), leastShare, 0.9);
        Flood(cluster, 10_000, timeoutMs: 2000, seconds: withinSeconds - Seconds);

        Assert.InRange(AppliedBy(leader) - AppliedBy(follower), -100, 200);
        AssertLinkWasUsed(Flood(cluster, 10_000, timeoutMs: 2000), 0.85, 1);
    }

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

    private static long AppliedBy(TestNode node) => node.Running!.Status.Groups.Sum(static group => (long)group.Applied);
}
