using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Recovery;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Snapshots and compaction while disks are nearly full.</summary>
public sealed class LowSpaceCompactionTests
{
    [Fact]
    public void On_a_nearly_full_disk_a_snapshot_is_taken_where_it_frees_space()
    {
        TestCluster cluster = SmallDisks.Formed(1, TestCluster.Raft with { SnapshotThreshold = 0, TrailingLogs = 0 });
        TestNode node = cluster.Leader;
        TestCall[] calls = [.. Enumerable.Range(0, 200).Select(_ => node.Command(Tally.Add("a", 1)))];
        cluster.RunUntil(() => calls.All(call => call.IsComplete));
        Assert.Equal(0UL, node.Group()!.SnapshotIndex);
        node.Space.Free = 999;
        cluster.RunUntil(() => node.Group()!.SnapshotIndex > 200 && node.Group()!.FirstIndex > 200);
    }

    [Fact]
    public void The_store_is_told_of_a_nearly_full_disk()
    {
        TestCluster cluster = SmallDisks.Formed(1, TestCluster.Raft);
        cluster.RunFor(5000);
        Assert.False(cluster.Leader.Store.KnowsOfLowSpace);

        cluster.Leader.Space.Free = 999;

        cluster.RunUntil(() => cluster.Leader.Store.KnowsOfLowSpace);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Nodes_whose_disks_are_nearly_full_drop_the_entries_behind_their_snapshots(int size)
    {
        TestCluster cluster = SmallDisks.Formed(size, TestCluster.Raft with { SnapshotThreshold = 100, TrailingLogs = 10_000 });
        TestCall[] calls = [.. Enumerable.Range(0, 200).Select(_ => cluster.Leader.Command(Tally.Add("a", 1)))];
        cluster.RunUntil(() => calls.All(call => call.IsComplete) && cluster.Nodes.All(node => node.Group()!.SnapshotIndex > 0));
        cluster.RunFor(5000);
        Assert.All(cluster.Nodes, node => Assert.Equal(1UL, node.Group()!.FirstIndex));

        foreach (TestNode node in cluster.Nodes)
            node.Space.Free = 999;

        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group()!.FirstIndex > node.Group()!.SnapshotIndex));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_follower_without_space_does_not_keep_its_leader_from_making_room_and_catches_up_later(bool changesLeader)
    {
        TestCluster cluster = SmallDisks.Formed(3, TestCluster.Raft with { SnapshotThreshold = 100, TrailingLogs = 10_000 });
        TestNode leader = cluster.Leader;
        TestNode behind = cluster.Nodes.First(node => node != leader);
        behind.Space.Free = 999;
        cluster.RunUntil(() => behind.Running!.Status.IsSpaceLow);
        TestCall[] calls = [.. Enumerable.Range(0, 300).Select(_ => leader.Command(Tally.Add("a", 1)))];
        cluster.RunUntil(() => calls.All(call => call.IsComplete) && leader.Group()!.SnapshotIndex > 100);
        if (changesLeader)
        {
            TestNode next = cluster.Nodes.Single(node => node != leader && node != behind);
            leader.Carry(GroupOperationKind.TransferLeadership, next.Name);
            cluster.RunFor(2000);
            Assert.True(next.Leads());
            leader = next;
        }

        foreach (TestNode node in cluster.Nodes)
            node.Space.Free = 999;
        cluster.RunUntil(() => leader.Group()!.FirstIndex > 100);

        behind.Space.Free = 20_000;
        cluster.RunUntil(() => behind.Group()!.LastIndex > 300);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_follower_whose_disk_stalls_does_not_keep_its_leader_from_making_room()
    {
        TestCluster cluster = SmallDisks.Formed(3, TestCluster.Raft with { SnapshotThreshold = 100, TrailingLogs = 10_000 });
        TestNode leader = cluster.Leader;
        TestNode stalled = cluster.Nodes.First(node => node != leader);

        StalledFollowerTests.DuringASync(cluster, stalled, () =>
        {
            TestCall[] calls = [.. Enumerable.Range(0, 300).Select(_ => leader.Command(Tally.Add("a", 1)))];
            cluster.RunUntil(() => calls.All(call => call.IsComplete) && leader.Group()!.SnapshotIndex > 100);
            cluster.RunFor(5000);
            leader.Space.Free = 999;
            cluster.RunUntil(() => leader.Group()!.FirstIndex > 100);
        });

        leader.Space.Free = 20_000;
        cluster.AssertReplicasBecomeEqual();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Fewer_trailing_entries_shorten_the_log_without_a_new_snapshot(bool restarts)
    {
        TestCluster cluster = SmallDisks.Formed(1, TestCluster.Raft with { SnapshotThreshold = 100, TrailingLogs = 10_000 });
        TestNode node = cluster.Leader;
        TestCall[] calls = [.. Enumerable.Range(0, 120).Select(_ => node.Command(Tally.Add("a", 1)))];
        cluster.RunUntil(() => calls.All(call => call.IsComplete) && node.Group()!.SnapshotIndex > 0);
        cluster.RunFor(1000);
        ulong snapshot = node.Group()!.SnapshotIndex;

        node.Options = node.Options with { Raft = node.Options.Raft with { TrailingLogs = 10 } };
        if (restarts)
        {
            node.Kill();
            node.Start();
        }
        else
        {
            node.Running!.Adjust(node.Options);
        }

        cluster.RunUntil(() => node.Group()?.FirstIndex == snapshot - 9);
        Assert.Equal(snapshot, node.Group()!.SnapshotIndex);
    }

    [Fact]
    public void No_snapshot_is_started_that_does_not_fit_beside_the_last_one()
    {
        TestCluster cluster = SmallDisks.Formed(1, TestCluster.Raft with { SnapshotThreshold = 100, TrailingLogs = 0 });
        TestNode node = cluster.Leader;
        Fill(100);
        cluster.RunUntil(() => node.Group()!.SnapshotIndex > 0);
        cluster.RunFor(1000);
        ulong first = node.Group()!.SnapshotIndex;
        node.Space.Free = 1001; // enough to take writes, and less than twice the state
        cluster.RunFor(2000);
        Fill(400);
        Assert.Equal(first, node.Group()!.SnapshotIndex);
        node.Space.Free = 20_000;
        cluster.RunUntil(() => node.Group()!.SnapshotIndex > first);

        void Fill(int count)
        {
            TestCall[] calls = [.. Enumerable.Range(0, count)
                .Select(i => node.Command(Tally.Add($"a rather long name of number {i % 100}", 1)))];
            cluster.RunUntil(() => calls.All(call => call.IsComplete));
        }
    }

    [Fact]
    public void A_snapshot_that_finds_no_space_stops_the_node()
    {
        var cluster = new TestCluster(1, raft: TestCluster.Raft with { SnapshotThreshold = 20 });
        TestNode node = cluster.Nodes[0];
        node.Options = node.Options with { Storage = node.Options.Storage with { LowSpaceBytes = 0 } };
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        node.Disk.CapacityBytes = 1;
        TestCall[] calls = [.. Enumerable.Range(0, 30).Select(_ => node.Command(Tally.Add("a", 1)))];
        cluster.RunUntil(() => node.Running!.Status.State == NodeState.Failed);
        Assert.Contains("No space left on device", node.Running!.Failure!.Sentence, StringComparison.Ordinal);
        Assert.All(calls, call => Assert.True(call.IsComplete));
    }
}
