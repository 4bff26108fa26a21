using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Snapshots;

public sealed class ChunkAllocationTests
{
    [Fact]
    public void A_follower_reuses_the_memory_of_a_snapshots_chunks()
    {
        const int Keys = 100, KeyBytes = 100_000;
        var cluster = new TestCluster(3, raft: TestCluster.Raft with { TrailingLogs = 1 });
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { Transport = node.Options.Transport with { SnapshotChunkBytes = 32 * 1024 } };
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        TestNode follower = cluster.Nodes.First(node => !node.Leads());
        follower.Kill();
        for (int key = 0; key < Keys; key++)
        {
            TestCall call = cluster.Leader.Command(Tally.Add(new string('k', KeyBytes) + key, 1));
            cluster.RunUntil(() => call.IsComplete);
        }

        cluster.Leader.Carry(GroupOperationKind.Snapshot);
        cluster.RunUntil(() => cluster.Leader.Group()!.FirstIndex > Keys / 2);
        follower.Start();
        cluster.RunUntil(() => follower.Group()?.SnapshotsInstalled == 1);

        Assert.InRange(follower.Transport.AllocatedToReceive, 1, Keys * KeyBytes / 4);
    }
}
