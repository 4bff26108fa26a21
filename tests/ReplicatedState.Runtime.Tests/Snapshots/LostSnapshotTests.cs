using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Recovery;

namespace ReplicatedState.Runtime.Tests.Snapshots;

/// <summary>A node that has its state writes a damaged or missing snapshot again, so that its backups work.</summary>
public sealed class LostSnapshotTests
{
    [Theory]
    [InlineData(false, 0)]
    [InlineData(false, 3)]
    [InlineData(true, 0)]
    [InlineData(true, 3)]
    public void A_node_that_has_replayed_its_whole_log_writes_the_snapshot_again(bool isDeleted, int laterCommands)
    {
        TestCluster cluster = WithSnapshots();
        TestNode node = cluster.Nodes[0];
        for (int i = 0; i < laterCommands; i++)
            cluster.Run(Tally.Add("a", 1));
        node.Kill();
        Spoil(node, group: 1, isDeleted);

        node.Start();
        cluster.RunFor(2000);

        Assert.Equal(1, node.Log.Count("so the whole log is applied instead"));
        Assert.Equal(cluster.Leader.Group()!.Applied, cluster.Save().Summary.Groups.Single().LastIndex);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    [InlineData(true, 1)]
    public void A_backup_that_finds_a_snapshot_lost_succeeds_when_it_is_repeated(bool isDeleted, int group)
    {
        TestCluster cluster = WithSnapshots();
        TestNode node = cluster.Nodes[0];
        Spoil(node, group, isDeleted);

        AdministrationRefusedException refusal = Assert.Throws<AdministrationRefusedException>(cluster.Save);
        cluster.RunFor(500);

        Assert.EndsWith("so repeat the backup.", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(cluster.Leader.Group()!.Applied, cluster.Save().Summary.Groups.Single().LastIndex);
        Assert.Equal((1, NodeState.Running), (node.Log.Count("so it is written again"), node.Running!.Status.State));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_snapshot_of_another_cluster_is_not_loaded(uint group)
    {
        TestCluster cluster = WithSnapshots();
        TestNode node = cluster.Nodes[0];
        node.Kill();
        MakeForeign(node, group);

        node.Start();
        cluster.RunFor(2000);

        Assert.NotEqual(0, node.Log.Count($"is of the cluster {Guid.AllBitsSet}"));
        Assert.Equal(cluster.Leader.Group()!.Applied, node.Group()!.Applied);
        Assert.NotEqual(Guid.AllBitsSet, new SnapshotStore(node.Disk, "/data/snap").FindNewest(new GroupId(group))!.Header.ClusterGuid);
    }

    [Fact]
    public void A_backup_takes_no_snapshot_of_another_cluster()
    {
        TestCluster cluster = WithSnapshots();
        MakeForeign(cluster.Nodes[0], group: 1);

        AdministrationRefusedException refusal = Assert.Throws<AdministrationRefusedException>(cluster.Save);
        cluster.RunFor(500);

        Assert.Contains($"is of the cluster {Guid.AllBitsSet}", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(cluster.Leader.Group()!.Applied, cluster.Save().Summary.Groups.Single().LastIndex);
    }

    private static void MakeForeign(TestNode node, uint group)
    {
        var files = new SnapshotStore(node.Disk, "/data/snap");
        StoredSnapshot own = files.FindNewest(new GroupId(group))!;
        byte[] content;
        using (SnapshotContent read = files.OpenContent(own))
            content = read.Bytes.ToArray();
        using SnapshotWriter foreign = files.Create(own.Header with { ClusterGuid = Guid.AllBitsSet });
        foreign.Write(content);
        foreign.Complete();
    }

    private static TestCluster WithSnapshots()
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.Run(Tally.Add("a", 1));
        cluster.RunFor(2000);
        cluster.Snapshot(cluster.Nodes[0]);
        cluster.Snapshot(cluster.Nodes[0], "system");
        return cluster;
    }

    private static void Spoil(TestNode node, int group, bool isDeleted)
    {
        string path = $"/data/snap/{group}/{node.Disk.ListFiles($"/data/snap/{group}").Single()}";
        if (isDeleted)
            node.Disk.Delete(path);
        else
            node.Disk.FlipBit(path, 200, 3);
    }
}
