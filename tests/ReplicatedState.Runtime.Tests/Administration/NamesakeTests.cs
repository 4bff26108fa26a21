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
}
