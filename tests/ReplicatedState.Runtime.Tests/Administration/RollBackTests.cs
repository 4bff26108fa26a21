using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using static ReplicatedState.Runtime.Tests.Administration.MembershipSteps;

namespace ReplicatedState.Runtime.Tests.Administration;

/// <summary>Nodes go back to a binary that lacks the machine version in effect, so their machines halt.</summary>
public sealed class RollBackTests
{
    private readonly TestCluster _cluster = new(3);

    public RollBackTests()
    {
        _cluster.Nodes.ForEach(Install<Second>);
        _cluster.RunUntil(() => _cluster.IsSettled);
        Add(_cluster, "a", 1);
    }

    [Fact]
    public void Leadership_stays_if_no_voter_has_the_version()
    {
        _cluster.Nodes.ForEach(Install<First>);
        _cluster.RunFor(2000);
        ulong term = _cluster.Nodes.Max(static node => node.Group()!.Term);

        _cluster.RunFor(10_000);

        Assert.Equal(term, _cluster.Nodes.Max(static node => node.Group()!.Term));
    }

    [Fact]
    public void The_only_voter_with_the_version_leads_although_it_is_drained()
    {
        TestNode able = _cluster.Nodes[2];
        new ClusterAdmin(able.Running!).SetDrained(true);
        _cluster.Network.Isolate(able.Address, _cluster.Nodes[..2].Select(static node => node.Address));
        _cluster.Nodes[..2].ForEach(Install<First>);
        _cluster.RunFor(2000);

        _cluster.Network.Heal();
        _cluster.RunFor(2000);

        Assert.Same(able, _cluster.Leader);
        Add(_cluster, "a", 1);
    }

    [Fact]
    public void The_only_voter_with_the_version_is_not_removed()
    {
        TestNode able = _cluster.Nodes[2];
        _cluster.Nodes[..2].ForEach(Install<First>);
        _cluster.RunFor(2000);
        if (!able.Leads(SystemMachine.MachineName))
            Done(_cluster, able.Administer(AdministrationAction.TransferLeadership, able.Name, group: SystemMachine.MachineName));

        TestNode.Order removal = able.Administer(AdministrationAction.RemoveMember, able.Name);
        _cluster.RunUntil(() => removal.Outcome is not null);

        Assert.Contains("Besides 'n3', no voter has a usable state of the group 'tally'", removal.Outcome!.Message, StringComparison.Ordinal);
        Done(_cluster, able.Administer(AdministrationAction.RemoveMember, _cluster.Nodes[0].Name));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_voter_that_is_down_does_not_count_as_having_the_version(bool staysConnected)
    {
        var cluster = new TestCluster(5);
        cluster.Nodes.ForEach(Install<Second>);
        cluster.RunUntil(() => cluster.IsSettled);
        Add(cluster, "a", 1);
        TestNode able = cluster.Nodes[3];
        cluster.Nodes[..3].ForEach(Install<First>);
        cluster.RunFor(2000);
        if (staysConnected)
            cluster.Nodes[4].Actors.Hold(static _ => true);
        else
            cluster.Nodes[4].Kill();
        cluster.RunFor(2000);
        if (!able.Leads(SystemMachine.MachineName))
            Done(cluster, able.Administer(AdministrationAction.TransferLeadership, able.Name, group: SystemMachine.MachineName));

        TestNode.Order removal = able.Administer(AdministrationAction.RemoveMember, able.Name);
        cluster.RunUntil(() => removal.Outcome is not null);

        Assert.Contains("Besides 'n4', no voter has a usable state", removal.Outcome!.Message, StringComparison.Ordinal);
    }

    private static void Install<TVersion>(TestNode node)
        where TVersion : ISourceVersion
    {
        if (node.Running is not null)
            node.Kill();
        node.Machines = [new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<VersionedTally<TVersion>>())];
        node.Start();
    }
}
