using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Administration;
using ReplicatedState.Runtime.Tests.Distrust;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>A node whose thread pool takes up no work still sends heartbeats, but answers no client.</summary>
public sealed class StarvationTests
{
    private static readonly int TimeoutMs = TestCluster.Raft.ElectionTimeoutMaxMs;

    [Fact]
    public void A_starved_leader_warns_once_and_hands_all_its_groups_over()
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(500);
        TestNode starved = cluster.Leader;

        starved.IsThreadPoolWaiting = true;
        cluster.RunFor(3 * TimeoutMs);

        Assert.All(starved.Running!.Status.Groups, group => Assert.Equal(RaftRole.Follower, group.Role));
        Assert.Equal(2, starved.Log.Count("because its thread pool is starved"));
        Assert.Equal(1, starved.Log.Count("waited in the thread pool"));
    }

    [Fact]
    public void Shards_know_of_the_starvation_before_its_warning_can_block()
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(500);
        TestNode starved = cluster.Leader;
        bool? wasKnown = null;
        starved.Log.OnLine = () => wasKnown ??= starved.Running!.RunningParts.Node.IsStarved;

        starved.IsThreadPoolWaiting = true;
        cluster.RunUntil(() => starved.Log.Count("waited in the thread pool") > 0);

        Assert.True(wasKnown);
    }

    [Fact]
    public void Short_waits_change_no_leader()
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(500);
        TestNode leader = cluster.Leader;
        ulong term = leader.Group()!.Term;

        for (int i = 0; i < 10; i++)
        {
            leader.IsThreadPoolWaiting = i % 2 == 0;
            cluster.RunFor(TimeoutMs);
        }

        Assert.Equal(term, leader.Group()!.Term);
    }

    [Fact]
    public void A_preferred_voter_that_starves_whenever_it_leads_gets_leadership_back_ever_later()
    {
        var cluster = new TestCluster(3);
        TestNode preferred = cluster.Nodes[1];
        preferred.Options = preferred.Options with { Raft = TestCluster.Raft with { Priority = 5 } };
        cluster.Nodes.ForEach(static node => node.Start());
        cluster.RunUntil(() => cluster.IsSettled && preferred.Leads());

        foreach (int timeouts in (int[])[4, 8, 16, 32])
        {
            preferred.IsThreadPoolWaiting = true;
            cluster.RunUntil(() => !preferred.Leads());
            preferred.IsThreadPoolWaiting = false;
            long yieldedAtMs = cluster.Clock.MonotonicMs;
            cluster.RunUntil(() => preferred.Leads(), 40 * TimeoutMs);
            Assert.InRange(cluster.Clock.MonotonicMs - yieldedAtMs, (timeouts - 1) * TimeoutMs, (timeouts + 2) * TimeoutMs);
        }
    }

    [Fact]
    public void A_follower_that_starves_and_then_gets_leadership_hands_it_over()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode starved = cluster.Nodes.First(static node => !node.Leads());
        starved.IsThreadPoolWaiting = true;
        cluster.RunFor(2 * TimeoutMs);
        cluster.Leader.Carry(GroupOperationKind.TransferLeadership, starved.Name);
        cluster.RunUntil(() => starved.Leads());

        cluster.RunFor(2 * TimeoutMs);

        Assert.NotSame(starved, cluster.Leader);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Leadership_reaches_the_only_node_that_does_not_starve(int follower)
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(500);
        TestNode healthy = cluster.Nodes.Where(static node => !node.Leads()).ElementAt(follower);

        cluster.Nodes.ForEach(node => node.IsThreadPoolWaiting = node != healthy);

        cluster.RunUntil(() => healthy.Leads(), 4 * TimeoutMs);
    }

    [Fact]
    public void A_starved_leader_prefers_its_predecessor_to_a_voter_that_lags()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode first = cluster.Leader;
        TestNode[] others = [.. cluster.Nodes.Where(node => node != first)];
        DivergingCluster.MakeLeader(cluster, others[0]);
        others[1].Actors.Hold(static name => name == "storage");
        MembershipSteps.Add(cluster, "a", 1);

        others[0].IsThreadPoolWaiting = true;

        cluster.RunUntil(() => first.Leads(), 4 * TimeoutMs);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Leadership_circles_ever_slower_if_every_leader_starves(bool followersToo)
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(500);
        ulong term = cluster.Leader.Group()!.Term;

        for (int i = 0; i < 1000; i++)
        {
            cluster.Nodes.ForEach(node => node.IsThreadPoolWaiting = followersToo || node.Leads());
            cluster.RunFor(TimeoutMs / 5);
        }

        // Each of three nodes can yield six times in 200 timeouts: 4 + 8 + 16 + 32 + 64 of them lie between.
        Assert.InRange(cluster.Nodes.Max(static node => node.Group()!.Term) - term, 3UL, 18UL);
    }
}
