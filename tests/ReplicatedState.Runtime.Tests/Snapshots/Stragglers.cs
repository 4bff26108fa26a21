using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Tests.Snapshots;

/// <summary>Clusters in which a follower needs a snapshot.</summary>
internal static class Stragglers
{
    public const int ChunkBytes = 1024;
    public const int Keys = 40;

    /// <summary>A rate in bytes per second that is slow enough for a test to act between two chunks.</summary>
    public const int Slowly = 20 * ChunkBytes;

    public static RaftOptions Raft => TestCluster.Raft with { SnapshotThreshold = 20, TrailingLogs = 5 };

    /// <summary>Three nodes, one of which is down and so far behind that it needs a snapshot of many chunks.</summary>
    public static TestCluster WithStraggler(out TestNode straggler, long bytesPerSecond = 0, RaftOptions? raft = null)
    {
        var cluster = new TestCluster(3, raft: raft ?? Raft);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with
            {
                Transport = node.Options.Transport with { SnapshotChunkBytes = ChunkBytes, SnapshotBytesPerSecond = bytesPerSecond }
            };
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        straggler = cluster.Nodes.First(node => !node.Leads());
        straggler.Kill();
        MakeThemLagBehind(cluster);
        return cluster;
    }

    public static void MakeThemLagBehind(TestCluster cluster)
    {
        Write(cluster, Keys);
        TestNode leader = cluster.Leader;
        leader.Carry(Runtime.Node.GroupOperationKind.Snapshot);
        cluster.RunUntil(() => leader.Group()!.FirstIndex > Keys / 2);
        cluster.RunFor(200);
    }

    public static void Write(TestCluster cluster, int count)
    {
        TestCall[] calls = [.. Enumerable.Range(0, count)
            .Select(i => cluster.Leader.Command(Tally.Add(new string((char)('a' + (i % 26)), 400) + i, i)))];
        cluster.RunUntil(() => calls.All(call => call.IsComplete));
        Assert.All(calls, call => Assert.Equal(ReplyStatus.Ok, call.Status));
    }

    public static void CatchUp(TestCluster cluster, TestNode straggler)
    {
        cluster.RunUntil(
            () =>
                cluster.IsSettled
                && straggler.Group() is { SnapshotsInstalled: > 0 }
                && straggler.Group()!.Applied == cluster.Leader.Group()!.Applied,
            withinMs: 60_000);
        Assert.Equal(1, straggler.Group()!.SnapshotsInstalled);
    }

    public static int ChunksOf(TransferObserver observer) => observer.Count(SnapshotMessageKind.Chunk);

    public static (string Path, long Length) PartOf(TestNode node)
    {
        string directory = $"/data/snap/{node.Running?.Status.Groups[^1].Group ?? new GroupId(1)}";
        string path = Path.Combine(
            directory, node.Disk.ListFiles(directory).Single(file => file.EndsWith(".part", StringComparison.Ordinal)));
        using IStorageFile part = node.Disk.Open(path, FileOpenMode.Existing);
        return (path, part.Length);
    }
}
