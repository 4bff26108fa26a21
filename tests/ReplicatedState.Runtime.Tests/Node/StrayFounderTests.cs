using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Tests.Administration;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>The only founder of a cluster that has grown founds another one when it loses its disk.</summary>
public sealed class StrayFounderTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_wiped_only_founder_takes_no_calls_and_names_no_cluster_once_it_has_met_a_member(bool isAmongTheirPeers)
    {
        TestCluster cluster = Grown(isAmongTheirPeers);
        TestNode stray = Wipe(cluster.Nodes[0]);

        cluster.RunUntil(() => stray.Leads() && stray.Running!.Status.WaitReason is not null);

        TestCall[] calls = [stray.Command(Tally.Add("a", 1)), stray.OpenSession(), stray.Query(Tally.TotalOf("a"), ReadConsistency.Local)];
        cluster.RunUntil(() => calls.All(static call => call.IsComplete));
        Assert.All(calls, static call => Assert.Equal(ReplyStatus.NoLeader, call.Status));
        Assert.Contains("a cluster of its own, so it takes no calls", calls[0].Message, StringComparison.Ordinal);
        Assert.Null(((IRequestSink)stray.Running!).Identity!.ClusterGuid);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_that_has_heard_nobody_since_its_restart_stops_the_wiped_founder_too(bool isAmongItsPeers)
    {
        TestCluster cluster = Grown(isAmongItsPeers, newcomers: 1);
        cluster.Nodes[1].Kill();
        TestNode stray = Wipe(cluster.Nodes[0]);
        cluster.Nodes[1].Start();

        cluster.RunUntil(() => stray.Running!.Status.IsSuperseded);
    }

    [Fact]
    public void An_addition_that_has_waited_since_before_the_meeting_is_refused()
    {
        TestCluster cluster = Grown(newcomers: 1);
        cluster.Nodes[1].Kill();
        TestNode stray = Wipe(cluster.Nodes[0]);
        cluster.RunUntil(() => stray.Leads());
        TestNode.Order waiting = stray.Administer(AdministrationAction.AddMember, "n3", timeoutMs: 60_000);

        cluster.Nodes[1].Start();
        cluster.RunUntil(() => waiting.Outcome is not null);

        Assert.Contains("a cluster of its own", waiting.Outcome!.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("other")]
    [InlineData("n2")]
    public void A_single_node_goes_on_at_the_former_address_of_another_clusters_member_with_another_name(string name)
    {
        TestCluster cluster = Grown();
        TestNode single = cluster.Nodes[0];
        single.Options = single.Options with { Name = name, Peers = [] };

        Wipe(single);
        cluster.RunUntil(() => single.Leads() && single.Log.Count("ClusterMismatch") > 0);
        cluster.RunFor(5_000);

        AssertTakesCommands(cluster, single);
    }

    [Fact]
    public void The_wiped_founder_takes_a_member_only_after_the_former_cluster_was_stopped_and_itself_restarted()
    {
        TestCluster cluster = Grown();
        TestNode stray = Wipe(cluster.Nodes[0]);
        cluster.RunUntil(() => stray.Leads() && stray.Running!.Status.WaitReason is not null);

        TestNode second = Wipe(cluster.Nodes[1]);
        TestNode.Order refused = stray.Administer(AdministrationAction.AddMember, second.Name);
        cluster.RunUntil(() => refused.Outcome is not null);
        Assert.Contains("a cluster of its own", refused.Outcome!.Message, StringComparison.Ordinal);

        cluster.Nodes[2].Kill();
        stray.Kill();
        stray.Start();
        cluster.RunUntil(() => stray.Leads());
        MembershipSteps.Done(cluster, stray.Administer(AdministrationAction.AddMember, second.Name));

        AssertTakesCommands(cluster, stray);
        Assert.NotNull(((IRequestSink)stray.Running!).Identity!.ClusterGuid);
    }

    [Fact]
    public void A_single_node_goes_on_if_its_newcomer_has_founded_a_cluster_by_mistake()
    {
        TestCluster cluster = TestCluster.Formed(1);
        (TestNode single, TestNode mistaken) = (cluster.Leader, cluster.AddNewcomer());
        IReadOnlyList<PeerAddress> peers = mistaken.Options.Peers;
        mistaken.Options = mistaken.Options with { Peers = [] };
        mistaken.Start();
        cluster.RunUntil(() => mistaken.Leads());
        mistaken.Kill();

        mistaken.Options = mistaken.Options with { Peers = peers };
        mistaken.Start();
        cluster.RunUntil(() => single.Running!.Status.WaitReason is not null);

        AssertTakesCommands(cluster, single);
    }

    [Fact]
    public void A_joining_node_does_not_take_itself_for_the_founder_whose_records_it_reads()
    {
        TestCluster cluster = TestCluster.Formed(1, raft: TestCluster.Raft with { TrailingLogs = 0 });
        cluster.Leader.Carry(GroupOperationKind.Snapshot, machine: "system"); // the newcomer gets this before its own addition
        (TestNode joining, TestNode waiting) = (cluster.AddNewcomer(), cluster.AddNewcomer());
        joining.Options = joining.Options with { Peers = waiting.Options.Peers };
        joining.Start();
        waiting.Start();
        cluster.RunFor(5_000);
        cluster.Network.DelayUsMin = cluster.Network.DelayUsMax = 100_000;

        MembershipSteps.Done(cluster, cluster.Nodes[0].Administer(AdministrationAction.AddMember, joining.Name));

        Assert.Equal(0, joining.Log.Count("this node is alone"));
    }

    private static TestCluster Grown(bool listsFounder = true, int newcomers = 2)
    {
        TestCluster cluster = TestCluster.Formed(1);
        for (int added = 0; added < newcomers; added++)
        {
            TestNode newcomer = cluster.AddNewcomer();
            newcomer.Start();
            MembershipSteps.Done(cluster, cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name));
        }

        foreach (TestNode member in listsFounder ? [] : cluster.Nodes[1..])
        {
            member.Kill();
            member.Options = member.Options with { Peers = [] };
            member.Start();
            cluster.RunUntil(() => cluster.IsSettled);
        }

        return cluster;
    }

    private static TestNode Wipe(TestNode node)
    {
        node.Kill();
        node.Wipe();
        node.Start();
        return node;
    }

    private static void AssertTakesCommands(TestCluster cluster, TestNode node)
    {
        TestCall write = node.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => write.IsComplete);
        Assert.Equal(ReplyStatus.Ok, write.Status);
    }
}
