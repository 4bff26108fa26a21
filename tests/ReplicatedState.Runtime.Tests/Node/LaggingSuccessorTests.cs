using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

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
