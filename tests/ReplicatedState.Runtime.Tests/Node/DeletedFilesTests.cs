using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class DeletedFilesTests
{
    [Fact]
    public void A_node_whose_files_are_deleted_stops()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode node = cluster.Leader;

        node.Disk.Delete("/data/node.json");

        cluster.RunUntil(() => node.Running!.Failure is not null);
        Assert.Contains("were deleted while it ran", node.Running!.Failure!.Sentence, StringComparison.Ordinal);
    }
}
