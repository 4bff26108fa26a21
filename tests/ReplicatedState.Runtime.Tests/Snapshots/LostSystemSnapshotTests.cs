using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Recovery;

namespace ReplicatedState.Runtime.Tests.Snapshots;

/// <summary>The snapshot of the system group is damaged or missing when a node starts.</summary>
public sealed class LostSystemSnapshotTests
{
    private const string Directory = "/data/snap/0";
    private const string Replayed = "so the whole log is applied instead";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_with_the_whole_log_starts_and_writes_the_snapshot_again(bool isDeleted)
    {
        (TestCluster cluster, TestNode node) = WithLostSnapshot(isDeleted, trailing: 1000);

        node.Start();
        cluster.RunFor(2000);
        node.Kill();
        node.Start();
        cluster.RunFor(2000);

        Assert.Equal((1, NodeState.Running), (node.Log.Count(Replayed), node.Running!.Status.State));
        cluster.Run(Tally.Add("a", 1));
        cluster.AssertReplicasBecomeEqual();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_last_survivor_with_the_whole_log_is_recovered(bool isDeleted)
    {
        (TestCluster cluster, TestNode survivor) = WithLostSnapshot(isDeleted, trailing: 1000);
        foreach (TestNode node in cluster.Nodes.Where(static node => node.Running is not null))
            node.Kill();

        using (ForcedRecovery recovery = Open(survivor))
        {
            Assert.Equal(2, recovery.Plan.Left.Count);
            recovery.Carry();
        }

        survivor.Start();
        cluster.RunUntil(() => survivor.Leads() && survivor.Running!.Status.Members.Count == 1);
        TestCall total = survivor.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => total.IsComplete);
        Assert.Equal(1, total.Number);
    }

    [Fact]
    public void A_node_never_knows_records_that_are_older_than_the_lost_snapshot()
    {
        TestCluster cluster = TestCluster.Formed(3);
        (TestNode node, TestNode removed) = (cluster.Nodes[0], cluster.Nodes[2]);
        TestNode.Order order = node.Administer(AdministrationAction.RemoveMember, removed.Name);
        cluster.RunUntil(() => order.Outcome is not null);
        cluster.RunFor(2000);
        cluster.Snapshot(node, SystemMachine.MachineName);
        node.Kill();
        Spoil(node, isDeleted: true);

        // The group can't read its log, so it knows only what was rebuilt before it began.
        node.Actors.Hold(name => name == "log fetcher" && node.Log.Count(Replayed) > 0);
        node.Start();
        cluster.RunUntil(() => node.Running!.Status.Members.Count > 0);

        Assert.Equal([node.Name, cluster.Nodes[1].Name], node.Running!.Status.Members.Select(static member => member.Name).Order());
    }

    [Theory]
    [InlineData(false, "is damaged")]
    [InlineData(true, "is missing")]
    public void A_node_with_a_compacted_log_stops_and_is_not_recovered(bool isDeleted, string cause)
    {
        (TestCluster cluster, TestNode node) = WithLostSnapshot(isDeleted, trailing: 0);

        Assert.Contains(cause, Assert.ThrowsAny<ConsensusException>(() => Open(node)).Message, StringComparison.Ordinal);
        node.Start();
        cluster.RunUntil(() => node.Running!.Status.State == NodeState.Failed);

        Assert.NotEqual(0, node.Log.Count(cause));
    }

    [Fact]
    public void A_log_that_is_older_than_the_only_snapshot_is_refused()
    {
        (TestCluster cluster, TestNode node) = WithLostSnapshot(isDeleted: false, trailing: 1000);
        string name = node.Disk.ListFiles(Directory).Single();
        node.Disk.Rename($"{Directory}/{name}", $"{Directory}/9-999{Path.GetExtension(name)}");

        Assert.Contains("older copy", Assert.ThrowsAny<ConsensusException>(() => Open(node)).Message, StringComparison.Ordinal);
        node.Start();
        cluster.RunUntil(() => node.Running!.Status.State == NodeState.Failed);

        Assert.NotEqual(0, node.Log.Count("the log is an older copy"));
    }

    [Fact]
    public void A_survivor_that_has_run_alone_after_the_loss_is_recovered()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode survivor = cluster.Nodes[0];
        cluster.Snapshot(survivor, SystemMachine.MachineName);
        TestNode.Order later = survivor.Administer(AdministrationAction.RemoveMember, cluster.Nodes[2].Name);
        cluster.RunUntil(() => later.Outcome is not null);
        cluster.RunFor(2000);
        foreach (TestNode node in cluster.Nodes.Where(static node => node.Running is not null))
            node.Kill();
        Spoil(survivor, isDeleted: true);

        // Without a majority, nobody confirms the new file, so the log still names the lost one.
        survivor.Start();
        cluster.RunUntil(() => survivor.Disk.ListFiles(Directory).Any(static name => name.EndsWith(".snap", StringComparison.Ordinal)));
        survivor.Kill();
        using (ForcedRecovery recovery = Open(survivor))
            recovery.Carry();

        survivor.Start();
        cluster.RunUntil(() => survivor.Leads() && survivor.Running!.Status.Members.Count == 1);
    }

    private static (TestCluster Cluster, TestNode Stopped) WithLostSnapshot(bool isDeleted, int trailing)
    {
        TestCluster cluster = TestCluster.Formed(3, raft: TestCluster.Raft with { TrailingLogs = trailing });
        TestNode node = cluster.Nodes[0];
        cluster.Run(Tally.Add("a", 1));
        cluster.RunFor(2000);
        cluster.Snapshot(node, SystemMachine.MachineName);
        cluster.RunFor(100);
        node.Kill();
        Spoil(node, isDeleted);
        return (cluster, node);
    }

    private static void Spoil(TestNode node, bool isDeleted)
    {
        string path = $"{Directory}/{node.Disk.ListFiles(Directory).Single()}";
        if (isDeleted)
            node.Disk.Delete(path);
        else
            node.Disk.FlipBit(path, 200, 3);
    }

    private static ForcedRecovery Open(TestNode node) => ForcedRecovery.Open(node.Disk, "/data", _ => node.Store);
}
