using ReplicatedState.Runtime.Options;

namespace ReplicatedState.Runtime.Tests.Node.Harness;

/// <summary>Clusters whose disks report 20 000 free bytes, and count as nearly full below 1000.</summary>
internal static class SmallDisks
{
    public static TestCluster Formed(int size, RaftOptions? raft = null)
    {
        var cluster = new TestCluster(size, raft: raft);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { Storage = node.Options.Storage with { LowSpaceBytes = 1000 } };
            (node.Space.Free, node.Space.Total) = (20_000, 20_000);
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        return cluster;
    }
}
