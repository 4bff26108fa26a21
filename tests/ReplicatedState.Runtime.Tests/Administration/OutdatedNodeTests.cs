using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Administration;

/// <summary>A node that was removed, or a learner that is cut off, names its last leader for ever, and learns nothing new.</summary>
public sealed class OutdatedNodeTests
{
    private TestCluster _cluster = TestCluster.Formed(3);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void It_leaves_a_machine_or_command_that_it_does_not_know_to_other_nodes(bool isRemoved)
    {
        _cluster = TestCluster.Formed(3, machines: [new(TestCluster.Machine, StateMachineDefinition.Of<VersionedCalls>())]);
        TestNode outdated = isRemoved ? Remove() : CutOffLearner();

        Assert.Equal([ReplyStatus.NoLeader, ReplyStatus.NoLeader, ReplyStatus.NoLeader], Refusals(outdated));
        Assert.Equal([ReplyStatus.UnknownMachine, ReplyStatus.UnknownCommand, ReplyStatus.InvalidCommand], Refusals(_cluster.Leader));

        ReplyStatus?[] Refusals(TestNode node) =>
        [
            node.Command(VersionedCalls.Call(1), machine: "later").Status,
            node.Command(VersionedCalls.Call(9)).Status,
            node.Command(VersionedCalls.Call(8)).Status,
        ];
    }

    [Fact]
    public void A_removed_node_refuses_an_order_at_once_but_still_takes_a_snapshot()
    {
        TestNode removed = Remove();

        TestNode.Order order = removed.Administer(AdministrationAction.TransferLeadership);

        Assert.Equal(AdministrationStatus.Refused, order.Outcome?.Status);
        Assert.Contains("isn't a member", order.Outcome!.Message, StringComparison.Ordinal);
        Assert.Equal(AdministrationStatus.Done, Await(removed.Administer(AdministrationAction.TakeSnapshot)).Status);
    }

    [Fact]
    public void A_learner_that_has_not_heard_its_leader_for_long_begins_no_order()
    {
        AdministrationOutcome outcome = Await(CutOffLearner().Administer(AdministrationAction.TransferLeadership));

        Assert.Equal(AdministrationStatus.NoLeader, outcome.Status);
    }

    [Fact]
    public void An_order_that_could_not_be_sent_is_not_reported_as_begun()
    {
        TestNode learner = AddLearner();
        _cluster.Nodes.FindAll(node => node != learner).ForEach(static voter => voter.Kill());
        _cluster.RunFor(10);

        Assert.Equal(AdministrationStatus.NoLeader, Await(learner.Administer(AdministrationAction.TransferLeadership)).Status);
    }

    private TestNode Remove()
    {
        TestNode node = _cluster.Nodes.First(static node => !node.Leads() && !node.Leads("system"));
        Assert.Equal(AdministrationStatus.Done, Await(_cluster.Leader.Administer(AdministrationAction.RemoveMember, node.Name)).Status);
        _cluster.RunFor(5_000);
        return node;
    }

    private TestNode AddLearner()
    {
        TestNode node = _cluster.AddNewcomer();
        node.Start();
        AdministrationOutcome added = Await(_cluster.Leader.Administer(AdministrationAction.AddMember, node.Name, asLearner: true));
        Assert.Equal(AdministrationStatus.Done, added.Status);
        _cluster.RunUntil(() => _cluster.IsSettled);
        return node;
    }

    private TestNode CutOffLearner()
    {
        TestNode node = AddLearner();
        _cluster.Network.Isolate(node.Address, _cluster.Nodes.Select(static other => other.Address));
        _cluster.RunFor(30_000);
        return node;
    }

    private AdministrationOutcome Await(TestNode.Order order)
    {
        _cluster.RunUntil(() => order.Outcome is not null);
        return order.Outcome!;
    }
}
