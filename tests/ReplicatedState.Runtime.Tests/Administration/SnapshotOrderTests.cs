using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Administration;

public sealed class SnapshotOrderTests
{
    [Fact]
    public async Task An_infinite_timeout_does_not_end_an_order_at_once()
    {
        TestCluster cluster = TestCluster.Formed(1);
        cluster.Held.Hold(static name => name == "snapshots");
        Task<ulong> taken = new ClusterAdmin(cluster.Leader.Running!) { TimeoutMs = Timeout.Infinite }.TakeSnapshotAsync().AsTask();

        cluster.RunFor(1000);
        cluster.Held.Release();
        cluster.RunFor(1000);

        Assert.Equal(cluster.Leader.Group()!.SnapshotIndex, await taken);
    }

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
