using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Administration;

public sealed class RepeatedOrderTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_new_leader_does_not_claim_to_have_removed_a_name_that_it_never_saw(bool isMember)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Nodes.Single(static node => node.Leads(SystemMachine.MachineName));
        TestNode asked = cluster.Nodes.First(node => node != leader);
        TestNode.Order order = isMember
            ? asked.Administer(AdministrationAction.RemoveMember, "mistyped")
            : asked.Administer(AdministrationAction.RetireMachine, group: "mistyped");
        cluster.Scheduler.RunUntilIdle(); // the order is on its way
        leader.Kill();

        MembershipSteps.Done(cluster, order);

        Assert.Contains("or the name is wrong", order.Outcome!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_leader_removes_a_member_whose_addition_it_has_not_applied_yet()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Nodes.Single(static node => node.Leads(SystemMachine.MachineName));
        TestNode[] others = [.. cluster.Nodes.Where(node => node != leader)];
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Start();
        cluster.RunFor(1_000);
        ulong before = leader.Group(SystemMachine.MachineName)!.LastIndex;
        Array.ForEach(others, node => cluster.Network.Cut(node.Address, leader.Address)); // so that nobody learns of a commit
        leader.Administer(AdministrationAction.AddMember, newcomer.Name, asLearner: true);
        cluster.StepUntil(() => others.All(node => node.Group(SystemMachine.MachineName)!.LastIndex > before));
        leader.Kill();
        cluster.StepUntil(() => others.Any(static node => node.Leads(SystemMachine.MachineName)));
        TestNode next = others.Single(static node => node.Leads(SystemMachine.MachineName));
        Assert.Equal(3, next.Running!.Status.Members.Count);

        TestNode.Order removal = next.Administer(AdministrationAction.RemoveMember, newcomer.Name);

        MembershipSteps.Done(cluster, removal);
        Assert.Equal($"'{newcomer.Name}' has left.", removal.Outcome!.Message);
    }

    [Fact]
    public void A_repeated_promotion_that_does_not_end_in_time_says_that_it_may_go_on()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Nodes.Single(static node => node.Leads(SystemMachine.MachineName));
        TestNode learner = cluster.AddNewcomer();
        learner.Start();
        MembershipSteps.Done(cluster, leader.Administer(AdministrationAction.AddMember, learner.Name, asLearner: true));
        learner.Kill();
        cluster.RunFor(3_000);

        for (int attempt = 0; attempt < 2; attempt++)
        {
            TestNode.Order promotion = leader.Administer(AdministrationAction.PromoteMember, learner.Name, timeoutMs: 2_000);
            cluster.RunUntil(() => promotion.Outcome is not null);
            Assert.Equal(AdministrationStatus.OutcomeUnknown, promotion.Outcome!.Status);
        }
    }

    /// <summary>The leader closes its streams to a removed member right after its answer, and takes no repeated order from it.</summary>
    [Fact]
    public void A_node_that_was_asked_to_remove_itself_is_done_although_the_leaders_answer_is_lost()
    {
        TestCluster cluster = TestCluster.Formed(5);
        TestNode leader = cluster.Nodes.Single(static node => node.Leads(SystemMachine.MachineName));
        TestNode asked = cluster.Nodes.First(node => node != leader && !node.Leads());
        TestNode.Order order = asked.Administer(AdministrationAction.RemoveMember, asked.Name);
        SystemState Records() => leader.Running!.RunningParts.View.State;
        cluster.StepUntil(() => Records().MemberNamed(asked.Name)!.Standing == MemberStanding.Leaving);

        cluster.Network.Isolate(asked.Address, cluster.Nodes.Select(static node => node.Address));
        cluster.RunUntil(() => Records().MemberNamed(asked.Name) is null);
        Assert.Null(order.Outcome);
        cluster.Network.Heal();

        MembershipSteps.Done(cluster, order);
    }

    [Fact]
    public void A_leader_that_has_removed_a_member_says_so()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Nodes.Single(static node => node.Leads(SystemMachine.MachineName));
        string name = cluster.Nodes.First(node => node != leader).Name;
        TestNode.Order order = leader.Administer(AdministrationAction.RemoveMember, name);

        MembershipSteps.Done(cluster, order);

        Assert.Equal($"'{name}' has left.", order.Outcome!.Message);
    }
}
