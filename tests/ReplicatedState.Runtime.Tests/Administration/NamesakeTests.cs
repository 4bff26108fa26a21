using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Administration;

public sealed class NamesakeTests
{
    [Fact]
    public void An_empty_node_with_the_name_of_a_member_replaces_it_only_after_that_has_stopped()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Nodes.Single(static node => node.Leads(SystemMachine.MachineName));
        TestNode member = cluster.Nodes.First(node => node != leader);
        var namesake = new TestNode(cluster, member.Options with { PeerAddress = "other:1" });
        namesake.Start();
        namesake.Kill();
        namesake.Wipe(); // the first id follows from the name
        namesake.Start();
        cluster.RunUntil(() => leader.Log.Count("WipedNode") > 0);

        Assert.Contains("still answers", Replace(timeoutMs: 3_000), StringComparison.Ordinal);
        member.Kill();
        Assert.Contains("is readmitted", Replace(timeoutMs: 15_000), StringComparison.Ordinal);

        string Replace(int timeoutMs)
        {
            TestNode.Order order = leader.Administer(AdministrationAction.ReplaceMember, member.Name, timeoutMs: timeoutMs);
            cluster.RunUntil(() => order.Outcome is not null);
            return order.Outcome!.Message;
        }
    }

    /// <summary>An empty node can't tell which of the two is the member. The seeds give both orders of their ids.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    public void A_replaced_node_that_still_runs_does_not_keep_an_empty_one_from_the_leader_of_its_name(ulong seed)
    {
        TestCluster cluster = TestCluster.Formed(3, seed);
        (TestNode replaced, TestNode wiped) = (cluster.Nodes[1], cluster.Nodes[2]);
        replaced.Kill();
        var successor = new TestNode(cluster, replaced.Options with { PeerAddress = "other:1" }) { Seed = seed };
        successor.Start();
        successor.Kill();
        successor.Wipe(); // the first id follows from the name
        successor.Start();
        Carry(AdministrationAction.ReplaceMember, successor.Name);
        Carry(AdministrationAction.TransferLeadership, successor.Name);
        replaced.Start();

        wiped.Kill();
        wiped.Wipe();
        wiped.Options = wiped.Options with
        {
            Peers = [.. wiped.Options.Peers.Select(peer => peer.Name == successor.Name ? peer with { Address = successor.Address } : peer)],
        };
        wiped.Start();
        cluster.RunFor(10_000);

        Carry(AdministrationAction.ReplaceMember, wiped.Name);

        void Carry(AdministrationAction action, string member)
        {
            TestNode.Order order = cluster.Nodes[0].Administer(action, member, timeoutMs: 15_000, group: SystemMachine.MachineName);
            cluster.RunUntil(() => order.Outcome is not null);
            Assert.True(order.Outcome!.Status == AdministrationStatus.Done, order.Outcome.Message);
        }
    }
}
