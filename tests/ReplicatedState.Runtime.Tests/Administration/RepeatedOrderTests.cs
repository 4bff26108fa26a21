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
