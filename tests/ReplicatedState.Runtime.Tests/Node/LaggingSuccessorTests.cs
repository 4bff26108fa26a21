using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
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

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_leader_that_replays_its_log_yields_only_to_a_voter_that_has_applied_it(bool allReplay, bool isBusy)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode replaying = cluster.Nodes.First(static node => !node.Leads());
        TestNode[] restarted = allReplay ? [.. cluster.Nodes] : [replaying];
        cluster.Run(Tally.Add("a", 1));
        foreach (TestNode node in restarted)
        {
            node.Kill();
            node.Actors.Hold(static name => name == "apply 1");
            node.Start();
        }

        cluster.RunFor(3000);
        if (!replaying.Leads())
        {
            cluster.Leader.Running!.RunningParts.Groups.Find(TestCluster.Machine)!.Parts.Succession
                .TransferTo(replaying.Running!.Status.Identity!.RaftId, "it would have won an election");
        }

        cluster.RunUntil(() => replaying.Leads());
        ulong term = replaying.Group()!.Term;

        for (int step = 0; step < 600; step++)
        {
            if (isBusy && replaying.Leads())
                replaying.Command(Tally.Add("a", 1));
            cluster.RunFor(5);
        }

        Assert.Equal((allReplay, allReplay ? term : term + 1), (replaying.Leads(), cluster.Leader.Group()!.Term));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_voter_that_is_elected_while_it_lags_without_a_restart_yields_unless_the_others_are_drained(bool areOthersDrained)
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(1000);
        TestNode lagging = cluster.Nodes.First(static node => !node.Leads());
        Delay(cluster, lagging);
        cluster.RunFor(1000);
        cluster.Leader.Running!.RunningParts.Groups.Find(TestCluster.Machine)!.Parts.Succession
            .TransferTo(lagging.Running!.Status.Identity!.RaftId, "it would have won an election");
        cluster.RunUntil(() => lagging.Leads());
        foreach (TestNode other in cluster.Nodes.Where(node => node != lagging))
            new ClusterAdmin(other.Running!).SetDrained(areOthersDrained);

        cluster.RunFor(3000);

        Assert.Equal((areOthersDrained, true), (lagging.Leads(), cluster.HasOneLeader));
    }

    [Theory]
    [InlineData(false, "hasn't applied its log")]
    [InlineData(true, "drained")]
    public void A_stepdown_is_refused_if_the_only_other_voter_would_not_serve(bool isDrained, string reason)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        TestNode[] followers = [.. cluster.Nodes.Where(node => node != leader)];
        followers[0].Kill();
        if (isDrained)
            new ClusterAdmin(followers[1].Running!).SetDrained(true);
        else
            Delay(cluster, followers[1]);
        cluster.RunFor(2000);
        ulong term = leader.Group()!.Term;

        TestNode.Order order = leader.Administer(AdministrationAction.TransferLeadership, group: TestCluster.Machine);
        cluster.RunUntil(() => order.Outcome is not null);

        Assert.StartsWith($"'{followers[1].Name}' can't take over", order.Outcome!.Message, StringComparison.Ordinal);
        Assert.Contains(reason, order.Outcome.Message, StringComparison.Ordinal);
        Assert.Equal((true, term), (leader.Leads(), leader.Group()!.Term));
    }

    [Fact]
    public void A_transfer_to_a_lagging_voter_is_refused_by_a_leader_that_was_just_elected()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode first = cluster.Leader;
        TestNode[] followers = [.. cluster.Nodes.Where(node => node != first)];
        Delay(cluster, followers[0]);
        cluster.RunFor(2000);
        first.Carry(GroupOperationKind.TransferLeadership, followers[1].Name);
        cluster.RunUntil(() => followers[1].Leads());

        AdministrationOutcome refused = Transfer(cluster, followers[0]);

        Assert.Contains("hasn't applied its log", refused.Message, StringComparison.Ordinal);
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
