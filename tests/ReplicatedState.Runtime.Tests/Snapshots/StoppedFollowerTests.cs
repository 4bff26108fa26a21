using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Recovery;

namespace ReplicatedState.Runtime.Tests.Snapshots;

/// <summary>A leader with a large state keeps the entries that a stopped follower lacks.</summary>
public sealed class StoppedFollowerTests
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public void The_entries_stay_while_they_are_smaller_than_the_state(int snapshots, bool needsSnapshot)
    {
        var stopped = new StoppedFollower(TestCluster.Formed(3, raft: StoppedFollower.Raft));
        for (int i = 0; i < snapshots; i++)
            stopped.WritePastSnapshot();

        Assert.Equal(needsSnapshot, stopped.NeedsSnapshot());
    }

    [Fact]
    public void They_stay_while_another_node_leads_for_a_while()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: StoppedFollower.Raft);
        var stopped = new StoppedFollower(cluster);
        stopped.WritePastSnapshot();
        TestNode other = cluster.Nodes.Single(node => node.Running is not null && node != stopped.Leader);
        foreach (TestNode next in new[] { other, stopped.Leader })
        {
            cluster.Leader.Carry(GroupOperationKind.TransferLeadership, next.Name);
            cluster.RunFor(3000);
            Assert.True(next.Leads());
        }

        Assert.False(stopped.NeedsSnapshot());
    }

    [Fact]
    public void An_ordered_snapshot_drops_them()
    {
        var stopped = new StoppedFollower(TestCluster.Formed(3, raft: StoppedFollower.Raft));
        stopped.WritePastSnapshot();
        stopped.Leader.Carry(GroupOperationKind.Snapshot);

        Assert.True(stopped.NeedsSnapshot());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_backup_of_the_log_keeps_them_unless_a_snapshot_is_ordered_meanwhile(bool isOrdered)
    {
        TestCluster cluster = TestCluster.Formed(3, raft: StoppedFollower.Raft);
        var stopped = new StoppedFollower(cluster);
        using (cluster.OpenBackup(stopped.Leader))
        {
            stopped.WritePastSnapshot();
            if (isOrdered)
                stopped.Leader.Carry(GroupOperationKind.Snapshot);
            cluster.RunFor(1000);
        }

        Assert.Equal(isOrdered, stopped.NeedsSnapshot());
    }

    [Theory]
    [InlineData(1_500_000, 1_500_000, false)]
    [InlineData(1_300_000, 1_300_000, true)]
    [InlineData(1_500_000, 1_300_000, true)]
    public void They_stay_only_while_four_times_the_state_is_free_above_the_low_mark(long free, long freeLater, bool needsSnapshot)
    {
        var cluster = new TestCluster(3, raft: StoppedFollower.Raft);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { Storage = node.Options.Storage with { LowSpaceBytes = 1_000_000 } };
            (node.Space.Free, node.Space.Total) = (10_000_000, 10_000_000);
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        var stopped = new StoppedFollower(cluster);
        stopped.Leader.Space.Free = free;
        stopped.WritePastSnapshot();
        cluster.RunFor(1000);
        stopped.Leader.Space.Free = freeLater;

        Assert.Equal(needsSnapshot, stopped.NeedsSnapshot());
    }
}
