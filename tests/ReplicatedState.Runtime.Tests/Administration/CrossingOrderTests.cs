using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Recovery;
using ReplicatedState.Runtime.Wire;
using ReplicatedState.Testing;
using static ReplicatedState.Runtime.Tests.Administration.MembershipSteps;

namespace ReplicatedState.Runtime.Tests.Administration;

/// <summary>An order meets another one, its own repetition, or a deployment.</summary>
public sealed class CrossingOrderTests
{
    [Fact]
    public void A_machine_that_is_deployed_during_an_addition_does_not_depend_on_the_newcomer()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode founder = cluster.Leader;
        TestNode newcomer = StartLagging(cluster);
        founder.Administer(AdministrationAction.AddMember, newcomer.Name, timeoutMs: 1_000);
        cluster.RunFor(1_000);
        founder.Kill();
        founder.Machines = TicketCalls.Machines<Tickets>("other");
        founder.Start();
        cluster.RunFor(5_000);
        newcomer.Kill();

        Done(cluster, founder.Administer(AdministrationAction.RemoveMember, newcomer.Name));

        Assert.Equal(1, VotersOf(cluster, "other"));
    }

    [Fact]
    public void An_order_for_a_learner_does_not_join_the_addition_of_a_voter()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode newcomer = StartLagging(cluster);
        cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name);
        cluster.RunFor(1_000);

        TestNode.Order learner = cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name, asLearner: true);

        AssertRefused(cluster, learner, AdministrationRefusal.MemberExists);
    }

    [Theory]
    [InlineData(false, AdministrationStatus.Refused)]
    [InlineData(true, AdministrationStatus.OutcomeUnknown)] // its learner may have been promoted
    public void An_order_that_arrives_late_is_not_done_by_an_addition_in_the_other_role(bool asLearner, AdministrationStatus status)
    {
        TestCluster cluster = TestCluster.Formed(3);
        (TestNode leader, TestNode asked, _) = RolesIn(cluster);
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Start();
        LoseOrders(cluster, from: asked);
        TestNode.Order late = asked.Administer(AdministrationAction.AddMember, newcomer.Name, timeoutMs: 60_000, asLearner);
        Done(cluster, leader.Administer(AdministrationAction.AddMember, newcomer.Name, asLearner: !asLearner));

        cluster.Network.Judge = null;

        cluster.RunUntil(() => late.Outcome is not null);
        Assert.Equal(status, late.Outcome!.Status);
        Assert.StartsWith($"The cluster has a member '{newcomer.Name}'", late.Outcome.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_repetition_of_a_refused_removal_is_not_carried_out()
    {
        TestCluster cluster = TestCluster.Formed(3);
        (TestNode leader, TestNode asked, TestNode third) = RolesIn(cluster);
        third.Kill();
        cluster.RunFor(2_000);
        LoseOrders(cluster, from: leader);
        TestNode.Order removal = asked.Administer(AdministrationAction.RemoveMember, asked.Name, timeoutMs: 60_000);
        cluster.RunFor(1_500);

        third.Start();
        cluster.RunFor(5_000);
        cluster.Network.Judge = null;

        AssertRefused(cluster, removal, AdministrationRefusal.QuorumAtRisk);
        Assert.Equal(3, VotersOf(cluster, SystemMachine.MachineName));
    }

    private static TestNode StartLagging(TestCluster cluster)
    {
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Start();
        cluster.RunFor(1_000);
        newcomer.Actors.Hold(static name => name == "storage");
        return newcomer;
    }

    private static (TestNode Leader, TestNode Asked, TestNode Third) RolesIn(TestCluster cluster)
    {
        TestNode[] followers = [.. cluster.Nodes.Where(static node => !node.Leads(SystemMachine.MachineName))];
        return (cluster.Nodes.Except(followers).Single(), followers[0], followers[1]);
    }

    private static void LoseOrders(TestCluster cluster, TestNode from) => cluster.Network.Judge = (sender, _, _, frame) =>
        sender == from.Address && FrameHeader.Open(new(frame.ToArray()), int.MaxValue, out _).Kind == FrameKind.Administration
            ? FrameFate.Lost
            : FrameFate.Arrives;

    private static void AssertRefused(TestCluster cluster, TestNode.Order order, AdministrationRefusal refusal)
    {
        cluster.RunUntil(() => order.Outcome is not null);
        Assert.Equal((AdministrationStatus.Refused, refusal), (order.Outcome!.Status, order.Outcome.Reason));
    }
}
