using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>The options that can change while a node runs, and what each of them does.</summary>
public sealed class AdvancedOptionsTests
{
    private static readonly RaftOptions EveryTenEntries = TestCluster.Raft with { SnapshotThreshold = 10, TrailingLogs = 0 };

    [Fact]
    public void Without_read_indexes_a_linearizable_query_waits_for_an_entry_of_its_own()
    {
        TestCluster cluster = Formed(3, new AdvancedOptions { ReadIndex = false });
        Add(cluster, 7);
        cluster.RunFor(100); // the status is written at each tick
        ulong last = cluster.Leader.Group()!.LastIndex;

        TestCall[] calls = [.. cluster.Nodes.Select(node => node.Query(Tally.TotalOf("a")))];
        cluster.RunUntil(() => calls.All(call => call.IsComplete));
        cluster.RunFor(100);

        TestCall answered = calls[cluster.Nodes.IndexOf(cluster.Leader)];
        Assert.Equal((ReplyStatus.Ok, 7L), (answered.Status, answered.Number));
        Assert.Equal(last + 1, cluster.Leader.Group()!.LastIndex);
        Assert.Equal(2, calls.Count(call => call.Status == ReplyStatus.NotLeader && call.LeaderName == cluster.Leader.Name));
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void Without_read_indexes_every_node_answers_queries_of_bounded_staleness_without_an_entry()
    {
        TestCluster cluster = Formed(3, new AdvancedOptions { ReadIndex = false });
        Add(cluster, 7);
        ulong last = cluster.Leader.Inspect().LastIndex;
        ReadConsistency recent = ReadConsistency.BoundedStaleness(TimeSpan.FromHours(1));

        TestCall[] calls = [.. cluster.Nodes.Select(node => node.Query(Tally.TotalOf("a"), recent))];
        cluster.RunUntil(() => calls.All(call => call.IsComplete));

        Assert.All(calls, static call => Assert.Equal((ReplyStatus.Ok, 7L), (call.Status, call.Number)));
        Assert.Equal(last, cluster.Leader.Inspect().LastIndex);
    }

    [Fact]
    public void Without_read_indexes_every_node_tells_a_watch_where_now_is_without_an_entry()
    {
        TestCluster cluster = Formed(3, new AdvancedOptions { ReadIndex = false });
        Add(cluster, 7);
        ulong last = cluster.Leader.Inspect().LastIndex;

        TestCall[] calls = [.. cluster.Nodes.Select(node => node.Watch(Tally.TextEvent, EventPosition.Now))];
        cluster.RunUntil(() => calls.All(call => call.IsComplete));

        Assert.All(calls, call => Assert.Equal((ReplyStatus.Ok, last), (call.Status, call.Index)));
        Assert.Equal(last, cluster.Leader.Inspect().LastIndex);
    }

    [Fact]
    public async Task Without_read_indexes_a_follower_still_passes_the_barrier_of_backups_and_migration_trials()
    {
        TestCluster cluster = Formed(3, new AdvancedOptions { ReadIndex = false });
        Add(cluster, 7);
        ulong acknowledged = cluster.Leader.Inspect().Applied;
        TestNode follower = cluster.Nodes.First(static node => !node.Leads());

        Task<ulong> passed = ReadBarrier.PassAsync(follower.Running!, TestCluster.Machine, long.MaxValue);
        cluster.RunUntil(() => passed.IsCompleted);

        Assert.Equal(acknowledged, await passed);
    }

    [Fact]
    public void Without_read_indexes_a_deposed_leader_answers_no_query_from_its_old_state()
    {
        TestCluster cluster = Formed(3, new AdvancedOptions { ReadIndex = false });
        Add(cluster, 1);
        TestNode old = cluster.Leader;
        foreach (TestNode other in cluster.Nodes.Where(node => node != old))
        {
            cluster.Network.Cut(old.Address, other.Address);
            cluster.Network.Cut(other.Address, old.Address);
        }

        TestCall stale = old.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => cluster.Nodes.Any(node => node != old && node.Leads()));
        TestNode next = cluster.Nodes.Single(node => node != old && node.Leads());
        for (int i = 0; i < 5; i++) // the new log becomes longer than the old leader's
        {
            TestCall add = next.Command(Tally.Add("a", 1));
            cluster.RunUntil(() => add.IsComplete);
        }

        cluster.Network.Heal();
        cluster.RunUntil(() => stale.IsComplete && old.Group()!.Applied == next.Group()!.Applied);

        Assert.Contains(stale.Status, new[] { ReplyStatus.NotLeader, ReplyStatus.NoLeader });
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void A_node_over_its_memory_budget_refuses_commands_and_goes_on_replicating()
    {
        TestCluster cluster = Formed(3, new AdvancedOptions());
        Add(cluster, 1);
        TestNode leader = cluster.Leader;
        TestNode follower = cluster.Nodes.First(node => node != leader);
        Adjust(follower, new AdvancedOptions { MemoryBytesMax = 1000 });
        ulong index = Add(cluster, 1);
        cluster.RunUntil(() => follower.Group()!.Applied >= index);

        Adjust(leader, new AdvancedOptions { MemoryBytesMax = 1000 });
        TestCall refused = leader.Command(Tally.Add("a", 1));
        TestCall read = leader.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => refused.IsComplete && read.IsComplete);
        Assert.Equal((ReplyStatus.Overloaded, 2L), (refused.Status, read.Number));
        Assert.Contains("advanced.max_memory_usage", refused.Message, StringComparison.Ordinal);

        Adjust(leader, new AdvancedOptions());
        Add(cluster, 1);
    }

    [Fact]
    public void Without_automatic_snapshots_only_an_ordered_one_is_taken()
    {
        TestCluster cluster = Formed(1, new AdvancedOptions { AutoSnapshot = false }, EveryTenEntries);
        TestNode node = cluster.Leader;
        Fill(cluster, 40);
        Assert.Equal(0UL, node.Group()!.SnapshotIndex);

        Assert.Null(node.Carry(GroupOperationKind.Snapshot).Refusal);
        cluster.RunUntil(() => node.Group()!.SnapshotIndex > 0);
        ulong ordered = node.Group()!.SnapshotIndex;
        Fill(cluster, 40);
        Assert.Equal(ordered, node.Group()!.SnapshotIndex);

        Adjust(node, new AdvancedOptions());
        cluster.RunUntil(() => node.Group()!.SnapshotIndex > ordered);
    }

    [Fact]
    public void Without_automatic_compaction_only_an_ordered_snapshot_shortens_the_log()
    {
        TestCluster cluster = Formed(1, new AdvancedOptions { AutoCompaction = false }, EveryTenEntries);
        TestNode node = cluster.Leader;
        Fill(cluster, 40);
        Assert.True(node.Group()!.SnapshotIndex > 0);
        Assert.Equal(1UL, node.Group()!.FirstIndex);

        Fill(cluster, 3);
        Assert.Null(node.Carry(GroupOperationKind.Snapshot).Refusal);
        cluster.RunUntil(() => node.Group()!.FirstIndex > 1);
    }

    [Fact]
    public void The_log_is_compacted_again_between_snapshots()
    {
        TestCluster cluster = Formed(1, new AdvancedOptions { AutoCompaction = false }, EveryTenEntries with { TrailingLogs = 0 });
        TestNode node = cluster.Leader;
        Fill(cluster, 40);
        Assert.True(node.Group()!.SnapshotIndex > 0);

        node.Running!.Adjust(node.Options with { Advanced = new AdvancedOptions() });
        cluster.RunFor(5000);
        Assert.Equal(1UL, node.Group()!.FirstIndex);

        node.Running.Adjust(node.Options with { Advanced = new AdvancedOptions { CompactionIntervalMs = 1000 } });
        cluster.RunUntil(() => node.Group()!.FirstIndex == node.Group()!.SnapshotIndex + 1);
    }

    [Fact]
    public void Maintenance_frees_the_memory_that_an_idle_node_keeps()
    {
        var slabs = new Memory.SlabPool(1 << 20);
        Consensus.PayloadSlab first = slabs.Rent(5000);
        Assert.Equal(8192, slabs.RentedBytes);
        first.Release();
        Assert.Equal(0, slabs.RentedBytes);
        Assert.Same(first, slabs.Rent(5000));

        first.Release();
        slabs.FreeUnused();
        Assert.NotSame(first, slabs.Rent(5000));
    }

    [Fact]
    public void An_invalid_adjustment_changes_nothing()
    {
        TestCluster cluster = Formed(1, new AdvancedOptions());
        TestNode node = cluster.Leader;
        Assert.Throws<InvalidConfigurationException>(() => Adjust(node, new AdvancedOptions { MemoryBytesMax = -1 }));
        Add(cluster, 1);
    }

    private static TestCluster Formed(int size, AdvancedOptions advanced, RaftOptions? raft = null)
    {
        var cluster = new TestCluster(size, raft: raft);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { Advanced = advanced };
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        return cluster;
    }

    private static void Adjust(TestNode node, AdvancedOptions advanced) =>
        node.Running!.Adjust(node.Options with { Advanced = advanced });

    private static ulong Add(TestCluster cluster, long amount)
    {
        TestCall add = cluster.Leader.Command(Tally.Add("a", amount));
        cluster.RunUntil(() => add.IsComplete);
        Assert.Equal(ReplyStatus.Ok, add.Status);
        return add.Index;
    }

    private static void Fill(TestCluster cluster, int entries)
    {
        for (int i = 0; i < entries; i++)
            Add(cluster, 1);
        cluster.RunFor(500);
    }
}
