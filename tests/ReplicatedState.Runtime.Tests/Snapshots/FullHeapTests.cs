using System.Buffers;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Evolution;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Recovery;

namespace ReplicatedState.Runtime.Tests.Snapshots;

/// <summary>A full heap ends the process, so a node gives up copies of its state that don't fit.</summary>
public sealed class FullHeapTests
{
    private const int Full = 95;
    private const int StateBytes = 200_000;
    private const string Remedy = "Raise the process's memory limit.";
    private const string Dropped = "drops the old state";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_snapshot_without_memory_keeps_the_log_and_is_taken_when_there_is_room(bool fitsEncoded)
    {
        TestCluster cluster = TestCluster.Formed(1, raft: TestCluster.Raft with { TrailingLogs = 0, SnapshotLogBytes = StateBytes / 2 });
        TestNode node = cluster.Leader;
        node.Heap.LivePercent = fitsEncoded ? 0 : Full;
        node.Actors.Hold(static name => name == "snapshots");
        Fill(cluster);
        Assert.Equal(fitsEncoded, node.Group()!.SnapshotTrouble is null);

        node.Heap.LivePercent = Full;
        node.Actors.Release();
        cluster.RunFor(30_000);

        Assert.Contains(Remedy, node.Group()!.SnapshotTrouble!.Sentence, StringComparison.Ordinal);
        Assert.Equal((0UL, 1UL, 1), (node.Group()!.SnapshotIndex, node.Group()!.FirstIndex, node.Heap.Collections));
        Assert.Equal(ReplyStatus.Ok, cluster.Run(Tally.Add("a", 1)).Status);
        node.Heap.LivePercent = 0;
        cluster.RunUntil(() => node.Group() is { SnapshotTrouble: null, FirstIndex: > 1 }, withinMs: 40_000);
    }

    [Theory]
    [InlineData(90, 3, 0, true)]
    [InlineData(85, 10, 1, true)]
    [InlineData(90, 5, 1, false)]
    public void Garbage_is_collected_only_in_a_nearly_full_heap_and_does_not_count(int live, int garbage, int collections, bool isTaken)
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode node = cluster.Leader;
        Fill(cluster);
        (node.Heap.LivePercent, node.Heap.GarbagePercent) = (live, garbage);

        TestNode.Order order = node.Administer(AdministrationAction.TakeSnapshot);
        cluster.RunUntil(() => order.Outcome is not null);

        Assert.Equal((collections, isTaken), (node.Heap.Collections, order.Outcome!.Status == AdministrationStatus.Done));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_backup_without_memory_is_refused(bool hasSnapshot)
    {
        TestCluster cluster = TestCluster.Formed(1, raft: TestCluster.Raft with { TrailingLogs = 0 });
        Fill(cluster);
        if (hasSnapshot)
            cluster.Snapshot(cluster.Leader);
        cluster.Leader.Heap.LivePercent = Full;

        AdministrationRefusedException refusal = Assert.Throws<AdministrationRefusedException>(() => cluster.OpenBackup(cluster.Leader));

        Assert.Contains(Remedy, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("snapshot", 90, 1)]
    [InlineData("snapshot", 85, 0)]
    [InlineData("backup", 90, 1)]
    [InlineData("installation", 90, 1)]
    public void A_large_copy_is_collected_afterwards_if_the_heap_is_near_its_limit(string copy, int garbage, int collections)
    {
        TestCluster cluster = TestCluster.Formed(1, raft: TestCluster.Raft with { TrailingLogs = 0 });
        Fill(cluster);
        TestNode node = copy == "installation" ? cluster.AddNewcomer() : cluster.Leader;
        cluster.Snapshot(cluster.Leader, "system");
        (node.Heap.LimitBytes, node.Heap.GarbagePercent) = (15 * StateBytes, garbage);

        if (copy == "backup")
            cluster.Save();
        else
            cluster.Snapshot(cluster.Leader);
        if (copy == "installation")
            cluster.Join(node);

        Assert.Equal(collections, node.Heap.Collections);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_follower_without_room_for_two_states_drops_its_old_one(bool crashes)
    {
        TestCluster cluster = WithFollowerBehindSnapshot(out TestNode follower);
        follower.Heap.LivePercent = Full;
        follower.Actors.Hold(name => name == "apply 1" && follower.Log.Count(Dropped) > 0);
        cluster.RunUntil(() => follower.Log.Count(Dropped) > 0);

        TestCall local = follower.Query(Tally.TotalOf("k"), ReadConsistency.Local);
        TestCall add = cluster.Run(Tally.Add("k", 1));
        cluster.RunUntil(() => local.IsComplete && follower.Group()!.Commit >= add.Index);
        Assert.Equal((ReplyStatus.NoLeader, false), (local.Status, follower.Group()!.HasCaughtUp));
        if (crashes)
        {
            follower.Kill();
            follower.Start();
        }

        follower.Actors.Release();
        cluster.AssertReplicasBecomeEqual();
        Assert.Equal((1, crashes ? 0 : 1), (follower.Log.Count(Dropped), follower.Group()!.SnapshotsInstalled));
    }

    [Fact]
    public void The_old_state_stays_until_the_snapshot_is_on_record()
    {
        TestCluster cluster = WithFollowerBehindSnapshot(out TestNode follower);
        follower.Heap.LivePercent = Full;
        follower.Actors.Hold(static name => name == "storage");
        cluster.RunUntil(() => follower.Heap.Collections > 0);
        cluster.RunFor(100);

        Assert.Equal(1, follower.Query(Tally.TotalOf("k"), ReadConsistency.Local).Number);
        follower.Actors.Release();
        cluster.AssertReplicasBecomeEqual();
        Assert.Equal(1, follower.Log.Count(Dropped));
    }

    [Fact]
    public void A_follower_with_room_for_two_states_keeps_its_old_one_while_it_reads()
    {
        TestCluster cluster = WithFollowerBehindSnapshot(out TestNode follower);
        follower.Heap.GarbagePercent = Full;

        cluster.AssertReplicasBecomeEqual();

        Assert.Equal((0, 1), (follower.Log.Count(Dropped), follower.Group()!.SnapshotsInstalled));
    }

    [Fact]
    public void The_trial_of_a_migration_fails_without_memory()
    {
        LedgerReplica replica = LedgerReplica.On<Evolution.Second.Ledger>();
        replica.Book(new string('a', StateBytes), 1);
        var heap = new ScriptedHeap();
        Assert.Null(replica.Machine.TryMigrations(2, new HeapGuard(heap)));

        heap.LivePercent = Full;

        Assert.Contains(Remedy, replica.Machine.TryMigrations(2, new HeapGuard(heap)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_reader_is_stopped_within_one_large_segment()
    {
        byte[] bytes = new byte[StateBytes];
        new Random(1).NextBytes(bytes);
        var heap = new ScriptedHeap();
        ReadOnlySequence<byte> watched = new HeapGuard(heap).Watch(new(bytes));
        Assert.Equal(bytes[..100_000], watched.Slice(0, 100_000).ToArray());

        heap.LivePercent = Full;

        Assert.Throws<InsufficientMemoryException>(() => watched.ToArray());
    }

    [Fact]
    public void The_trial_of_a_migration_waits_for_the_snapshot_that_replaces_a_dropped_state()
    {
        TestCluster cluster = WithFollowerBehindSnapshot(out TestNode follower);
        follower.Heap.LivePercent = Full;
        follower.Actors.Hold(name => name == "apply 1" && follower.Log.Count(Dropped) > 0);
        cluster.RunUntil(() => follower.Log.Count(Dropped) > 0);

        TestNode.Inspection trial = follower.Carry(GroupOperationKind.TryVersion);
        cluster.RunFor(1000);

        Assert.Null(trial.Status);
        follower.Actors.Release();
        cluster.RunUntil(() => trial.Status is not null);
        Assert.Null(trial.Refusal);
        Assert.Equal(1, trial.Status!.SnapshotsInstalled);
    }

    private static TestCluster WithFollowerBehindSnapshot(out TestNode follower)
    {
        TestCluster cluster = TestCluster.Formed(3, raft: TestCluster.Raft with { TrailingLogs = 0 });
        cluster.Run(Tally.Add("k", 1));
        cluster.AssertReplicasBecomeEqual();
        follower = cluster.Nodes.First(node => !node.Leads() && !node.Leads("system"));
        cluster.Network.Isolate(follower.Address, cluster.Nodes.Except([follower]).Select(node => node.Address));
        Fill(cluster);
        cluster.RunFor(10_000);
        cluster.Snapshot(cluster.Leader);
        cluster.Network.Heal();
        return cluster;
    }

    private static void Fill(TestCluster cluster)
    {
        Assert.Equal(ReplyStatus.Ok, cluster.Run(Tally.Add(new string('a', StateBytes), 1)).Status);
        cluster.RunFor(1000);
    }
}
