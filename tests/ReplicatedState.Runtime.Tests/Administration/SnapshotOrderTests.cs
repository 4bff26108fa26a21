using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Administration;

public sealed class SnapshotOrderTests
{
    [Fact]
    public void A_requested_snapshot_contains_the_write_that_was_acknowledged_just_before()
    {
        TestCluster cluster = TestCluster.Formed(1);
        for (int i = 0; i < 5; i++)
        {
            TestCall write = cluster.Leader.Command(Tally.Add("a", 1));
            cluster.RunUntil(() => write.IsComplete);
            TestNode.Order order = cluster.Nodes[0].Administer(AdministrationAction.TakeSnapshot);
            cluster.RunUntil(() => order.Outcome is not null);

            Assert.Equal(write.Index, order.Outcome!.Index);
        }
    }
}
