using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Administration;

public sealed class DrainTests
{
    [Fact]
    public void A_drained_node_of_the_highest_priority_gets_leadership_back_only_after_the_drain()
    {
        var cluster = new TestCluster(3);
        TestNode preferred = cluster.Nodes[1];
        preferred.Options = preferred.Options with { Raft = TestCluster.Raft with { Priority = 5 } };
        cluster.Nodes.ForEach(static node => node.Start());
        cluster.RunUntil(() => preferred.Leads() && preferred.Leads(SystemMachine.MachineName));

        SetDrained(preferred, true);
        cluster.RunUntil(() => cluster.IsSettled && !preferred.Leads() && !preferred.Leads(SystemMachine.MachineName));
        AssertNoElection(cluster);

        SetDrained(preferred, false);
        cluster.RunUntil(() => preferred.Leads());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_drained_follower_is_no_successor(int follower)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode[] followers = [.. cluster.Nodes.Where(static node => !node.Leads())];
        SetDrained(followers[follower], true);
        cluster.RunFor(1_000);
        ulong term = cluster.Leader.Group()!.Term;

        TestNode.Order transfer = cluster.Leader.Administer(AdministrationAction.TransferLeadership, followers[follower].Name);
        cluster.RunUntil(() => transfer.Outcome is not null);
        Assert.Contains("can't take over: it is drained", transfer.Outcome!.Message, StringComparison.Ordinal);

        cluster.Leader.Administer(AdministrationAction.TransferLeadership);
        cluster.RunUntil(() => followers[1 - follower].Leads());
        Assert.Equal(term + 1, followers[1 - follower].Group()!.Term);
    }

    [Fact]
    public void Drained_nodes_elect_and_keep_a_leader_when_no_other_voter_is_left()
    {
        TestCluster cluster = TestCluster.Formed(3);
        foreach (TestNode follower in cluster.Nodes.Where(static node => !node.Leads()))
            SetDrained(follower, true);
        cluster.Leader.Kill();
        cluster.RunUntil(() => cluster.IsSettled);
        AssertNoElection(cluster);

        TestCall write = cluster.Leader.Command(Tally.Add("a", 3));
        cluster.RunUntil(() => write.IsComplete);
        Assert.Equal(3, write.Number);
    }

    [Fact]
    public void A_drained_leader_keeps_leading_until_another_voter_has_applied_its_log()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        TestNode[] followers = [.. cluster.Nodes.Where(node => node != leader)];
        foreach (TestNode follower in followers)
            follower.Actors.Hold(static name => name == "apply 1");
        leader.Command(Tally.Add("a", 1));
        cluster.RunFor(5_000);

        SetDrained(leader, true);

        AssertNoElection(cluster);
        followers[0].Actors.Release();
        cluster.RunUntil(() => followers[0].Leads());
    }

    [Theory]
    [InlineData("hung", 1)]
    [InlineData("full", 1)]
    [InlineData("stalled", 1)]
    [InlineData("starved", 0)]
    public void A_leader_yields_to_a_drained_voter_if_that_one_can_see_its_trouble(string trouble, uint elections)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        ulong term = leader.Group()!.Term;
        foreach (TestNode follower in cluster.Nodes.Where(node => node != leader))
            SetDrained(follower, true);
        cluster.RunFor(1_000);
        leader.IsThreadPoolWaiting = trouble == "starved";
        if (trouble == "hung")
            leader.Actors.Hold(static name => name == "apply 1");
        if (trouble == "stalled")
            leader.Actors.Hold(static name => name == "storage");
        if (trouble == "full")
            (leader.Space.Free, leader.Space.Total) = (1 << 20, 1L << 30);
        leader.Command(Tally.Add("a", 1));

        cluster.RunFor(60_000);

        Assert.Equal((elections == 0, term + elections), (leader.Leads(), cluster.Leader.Group()!.Term));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_stepdown_passes_over_a_voter_whose_disk_is_nearly_full(int full)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode[] followers = [.. cluster.Nodes.Where(static node => !node.Leads())];
        (followers[full].Space.Free, followers[full].Space.Total) = (1 << 20, 1L << 30);
        cluster.RunFor(5_000);
        ulong term = cluster.Leader.Group()!.Term;

        cluster.Leader.Administer(AdministrationAction.TransferLeadership);

        cluster.RunUntil(() => followers[1 - full].Leads());
        Assert.Equal(term + 1, followers[1 - full].Group()!.Term);
    }

    private static void SetDrained(TestNode node, bool isDrained) => new ClusterAdmin(node.Running!).SetDrained(isDrained);

    private static void AssertNoElection(TestCluster cluster)
    {
        ulong term = cluster.Leader.Group()!.Term;
        cluster.RunFor(5_000);
        Assert.Equal(term, cluster.Leader.Group()!.Term);
    }
}
