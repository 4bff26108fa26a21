using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Recovery;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>A voter that has the whole log and hasn't applied it would answer no calls as the leader.</summary>
public sealed class LaggingSuccessorTests
{
    [Fact]
    public void A_restarted_preferred_voter_gets_leadership_only_after_its_replay()
    {
        var cluster = new TestCluster(3);
        TestNode preferred = cluster.Nodes[1];
        preferred.Options = preferred.Options with { Raft = TestCluster.Raft with { Priority = 5 } };
        cluster.Nodes.ForEach(static node => node.Start());
        cluster.RunUntil(() => cluster.IsSettled && preferred.Leads());
        preferred.Kill();
        cluster.RunUntil(() => cluster.HasOneLeader);
        ulong term = cluster.Leader.Group()!.Term;

        Delay(cluster, preferred);
        preferred.Start();
        cluster.RunFor(10_000);
        Assert.Equal((term, cluster.Leader.Group()!.LastIndex), (preferred.Group()!.Term, preferred.Group()!.LastIndex));

        preferred.Actors.Release();
        cluster.RunUntil(() => preferred.Leads());
    }

    [Fact]
    public void A_transfer_to_a_lagging_voter_is_refused_and_succeeds_as_soon_as_it_has_caught_up()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode target = cluster.Nodes.First(static node => !node.Leads());
        Delay(cluster, target);
        cluster.RunFor(1000);

        AdministrationOutcome refused = Transfer(cluster, target);
        Assert.Contains("hasn't applied its log", refused.Message, StringComparison.Ordinal);
        Assert.False(target.Leads());

        target.Actors.Release();
        Transfer(cluster, target);
        Assert.True(target.Leads());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_stopping_leader_chooses_the_voter_that_lags_least_if_all_lag(int worst)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode[] followers = [.. cluster.Nodes.Where(static node => !node.Leads())];
        foreach (TestNode follower in (TestNode[])[followers[worst], followers[1 - worst]])
        {
            Delay(cluster, follower);
            cluster.RunFor(1000);
        }

        cluster.Leader.Running!.Stop(static () => { });
        cluster.RunUntil(() => followers.Any(static node => node.Leads()));

        Assert.True(followers[1 - worst].Leads());
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_leader_that_reads_its_snapshot_yields_only_to_a_voter_that_has_the_state(bool allRestore, bool areOthersDrained)
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.Run(Tally.Add("a", 1));
        cluster.Nodes.ForEach(node => cluster.Snapshot(node));
        TestNode restoring = cluster.Nodes.First(static node => !node.Leads());
        foreach (TestNode node in allRestore ? cluster.Nodes : [restoring])
        {
            node.Kill();
            node.Actors.Hold(static name => name == "apply 1");
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        GroupReplica leader = cluster.Leader.Running!.RunningParts.Groups.Find(TestCluster.Machine)!;
        if (!restoring.Leads())
            leader.Parts.Succession.TransferTo(restoring.Running!.Status.Identity!.RaftId, "it would have won an election");
        cluster.RunUntil(() => restoring.Leads());
        ulong term = restoring.Group()!.Term;
        foreach (TestNode other in cluster.Nodes.Where(node => node != restoring))
            new ClusterAdmin(other.Running!).SetDrained(areOthersDrained);

        cluster.RunFor(3000);

        Assert.Equal((allRestore, allRestore ? term : term + 1), (restoring.Leads(), cluster.Leader.Group()!.Term));
    }

    private static void Delay(TestCluster cluster, TestNode node)
    {
        node.Actors.Hold(static name => name == "apply 1");
        cluster.Leader.Command(Tally.Add("a", 1));
    }

    private static AdministrationOutcome Transfer(TestCluster cluster, TestNode target)
    {
        TestNode.Order order = cluster.Leader.Administer(AdministrationAction.TransferLeadership, target.Name);
        cluster.RunUntil(() => order.Outcome is not null);
        return order.Outcome!;
    }
}
