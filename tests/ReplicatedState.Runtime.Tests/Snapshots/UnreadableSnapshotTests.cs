using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Snapshots;

/// <summary>Snapshots that can't be read at a start, because they were written without a check or have been damaged.</summary>
public sealed class UnreadableSnapshotTests
{
    private const string Directory = "/data/snap/1";
    private static readonly RaftOptions Raft = TestCluster.Raft with { SnapshotThreshold = 20, TrailingLogs = 5 };

    [Fact]
    public async Task A_backup_on_a_follower_without_a_state_names_that_cause()
    {
        TestCluster cluster = Formed(3, Raft);
        Run(cluster, Fragile.Unreadable);
        Fill(cluster);
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group()!.FirstIndex > 10));
        Restart<Strict>(cluster, [.. cluster.Nodes]);
        cluster.RunUntil(() => cluster.HasOneLeader && cluster.Nodes.All(node => node.Group()!.HaltReason is not null));

        Task backup = new ClusterAdmin(cluster.Nodes.First(node => !node.Leads()).Running!).OpenBackupWithLogAsync().AsTask();
        cluster.RunFor(500);

        AdministrationRefusedException refusal = await Assert.ThrowsAsync<AdministrationRefusedException>(() => backup);
        Assert.Contains("can't be decoded", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_single_node_with_an_unreadable_snapshot_names_the_type_and_recovers_with_a_corrected_binary()
    {
        TestCluster cluster = Formed(1, Raft);
        TestNode node = cluster.Nodes[0];
        Run(cluster, Fragile.Unreadable);
        long total = Fill(cluster);
        cluster.RunUntil(() => node.Group()!.FirstIndex > 10);
        for (int start = 0; start < 2; start++)
        {
            Restart<Strict>(cluster, node);
            cluster.RunUntil(() => node.Group()?.HaltReason is not null && node.Leads());
            cluster.RunFor(10_000);
            Assert.Equal(NodeState.Running, node.Running!.Status.State);
            Assert.Contains(
                "The state 'Fragile' in the snapshot of 'fragile' can't be decoded", node.Group()!.HaltReason, StringComparison.Ordinal);
            TestCall refused = node.Command(Tally.Add("a", 1));
            cluster.RunUntil(() => refused.IsComplete);
            Assert.Equal((ReplyStatus.MachineHalted, node.Group()!.HaltReason), (refused.Status, refused.Message));
        }

        Restart<Corrected>(cluster, node);
        Assert.Equal(total + 1, Run(cluster, "k"));
    }

    [Fact]
    public void An_unreadable_snapshot_is_replaced_by_replaying_a_complete_log()
    {
        TestCluster cluster = Formed(1, Raft with { TrailingLogs = 1000 });
        TestNode node = cluster.Nodes[0];
        Run(cluster, Fragile.Unreadable);
        long total = Fill(cluster);
        cluster.RunUntil(() => node.Group()!.SnapshotIndex > 0);
        for (int start = 0; start < 2; start++)
        {
            Restart<Strict>(cluster, node);
            Assert.Equal(++total, Run(cluster, "k"));
            Assert.Equal(start + 1, node.Log.Count("so the whole log is applied instead"));
        }
    }

    [Fact]
    public void The_log_is_not_compacted_behind_an_unreadable_snapshot()
    {
        TestCluster cluster = Formed(1, Raft with { TrailingLogs = 1000 });
        TestNode node = cluster.Nodes[0];
        Run(cluster, Fragile.Unreadable);
        long total = Fill(cluster);
        cluster.RunUntil(() => node.Group()!.SnapshotIndex > 0);
        node.Options = node.Options with { Raft = Raft };

        for (int start = 0; start < 2; start++)
        {
            node.Actors.Hold(static name => name == "apply 1");
            Restart<Strict>(cluster, node);
            cluster.RunFor(100);
            node.Actors.Release();
            Assert.Equal(++total, Run(cluster, "k"));
            cluster.RunFor(100);
        }
    }

    [Fact]
    public void A_state_that_is_being_replayed_answers_no_query_of_bounded_staleness()
    {
        TestCluster cluster = Formed(3, TestCluster.Raft);
        Run(cluster, Fragile.Unreadable);
        long total = Fill(cluster);
        cluster.RunFor(100);
        TestNode follower = cluster.Nodes.First(static node => !node.Leads());
        follower.Carry(GroupOperationKind.Snapshot);
        cluster.RunUntil(() => follower.Group()!.SnapshotIndex == cluster.Leader.Group()!.LastIndex);
        follower.Kill();
        follower.Machines = MachinesOf<Strict>();
        follower.Actors.Hold(name => name == "log fetcher" && IsReplaying());
        follower.Start();
        cluster.RunUntil(IsReplaying);
        cluster.RunFor(100);
        follower.Query(Tally.TotalOf("k")); // the leader confirms the index of the snapshot
        cluster.RunFor(50);

        TestCall bounded = follower.Query(Tally.TotalOf("k"), ReadConsistency.BoundedStaleness(TimeSpan.FromMilliseconds(100)));
        cluster.RunFor(50);
        follower.Actors.Release();
        cluster.RunUntil(() => bounded.IsComplete);

        Assert.Equal((ReplyStatus.Ok, total), (bounded.Status, bounded.Number));

        bool IsReplaying() => follower.Log.Count("so the whole log is applied instead") > 0;
    }

    [Theory]
    [InlineData(false, "The snapshot is damaged")]
    [InlineData(true, "is missing")]
    public void A_damaged_or_missing_snapshot_is_replaced_by_the_one_of_the_leader(bool isDeleted, string reason)
    {
        TestCluster cluster = Formed(3, Raft);
        Fill(cluster);
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group()!.FirstIndex > 10));
        foreach (TestNode node in cluster.Nodes)
        {
            node.Kill();
            Spoil(node, isDeleted);
            node.Start();
            cluster.RunUntil(() => node.Group()?.HaltReason is not null);
            Assert.Contains(reason, node.Group()!.HaltReason, StringComparison.Ordinal);
            cluster.RunUntil(() => cluster.IsSettled && node.Group()!.HaltReason is null);
            Fill(cluster);
            cluster.AssertReplicasBecomeEqual();
        }
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(false, 3)]
    [InlineData(true, 0)]
    [InlineData(true, 3)]
    public void A_leader_writes_its_snapshot_again_if_a_follower_needs_it_and_the_file_is_lost(bool isDeleted, int laterCommands)
    {
        TestCluster cluster = Formed(3, Raft);
        TestNode leader = cluster.Leader;
        TestNode[] followers = [.. cluster.Nodes.Where(node => node != leader)];
        followers[0].Kill();
        Fill(cluster);
        cluster.RunFor(1000);
        leader.Carry(GroupOperationKind.Snapshot);
        cluster.RunUntil(() => leader.Group()!.SnapshotIndex == leader.Group()!.LastIndex);
        for (int i = 0; i < laterCommands; i++)
            Run(cluster, "k");
        cluster.RunFor(100);
        Spoil(leader, isDeleted);

        followers[1].Kill();
        followers[0].Start();

        cluster.RunUntil(() => followers[0].Group()?.SnapshotsInstalled > 0, withinMs: 20_000);
        Assert.Equal(101 + laterCommands, Run(cluster, "k"));
        Assert.Equal(1, leader.Log.Count("so it is written again"));
    }

    [Fact]
    public void A_node_that_cannot_read_the_snapshots_of_its_leader_keeps_only_the_last_one()
    {
        TestCluster cluster = Formed(3, Raft);
        Run(cluster, Fragile.Unreadable);
        Fill(cluster);
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group()!.FirstIndex > 10));
        TestNode old = cluster.Nodes.First(static node => !node.Leads());
        Restart<Strict>(cluster, old);

        for (int second = 0; old.Log.Count("can't be read") < 4; second++)
        {
            Assert.True(second < 600, "it asks for no further snapshot");
            Run(cluster, "k");
            cluster.RunFor(1000);
        }

        Assert.Single(old.Disk.ListFiles(Directory));
    }

    [Fact]
    public void A_node_that_cannot_read_its_snapshot_transfers_leadership_and_recovers_by_a_later_snapshot()
    {
        TestCluster cluster = Formed(3, Raft);
        Run(cluster, Fragile.Unreadable);
        Fill(cluster);
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group()!.FirstIndex > 10));
        TestNode old = cluster.Nodes[0];
        Restart<Strict>(cluster, old);
        cluster.RunUntil(() => old.Group()!.HaltReason is not null);
        Fill(cluster);
        cluster.RunFor(60_000);
        Assert.NotNull(old.Group()!.HaltReason);
        Assert.True(old.Log.Count("can't be read") < 12, "it retries less and less often");
        foreach (TestNode leader in cluster.Nodes.Skip(1))
        {
            // With one of the others stopped it may become leader for a moment, because its log is up to date.
            leader.Kill();
            cluster.RunFor(1000);
            leader.Start();
            cluster.RunUntil(() => cluster.HasOneLeader && cluster.Leader != old);
        }

        Run(cluster, Fragile.Unreadable, -1);
        cluster.RunUntil(() => old.Group()!.HaltReason is null, withinMs: 20 * 60_000);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_cluster_whose_snapshots_are_all_unreadable_keeps_its_leader_and_reports_the_error()
    {
        TestCluster cluster = Formed(3, Raft);
        Run(cluster, Fragile.Unreadable);
        long total = Fill(cluster);
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group()!.FirstIndex > 10));
        Restart<Strict>(cluster, [.. cluster.Nodes]);
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group()!.HaltReason is not null));
        ulong term = cluster.Leader.Group()!.Term;
        cluster.RunFor(60_000);
        Assert.Equal(term, cluster.Leader.Group()!.Term);
        Assert.All(cluster.Nodes, node => Assert.True(node.Log.Count("can't be read") < 4));
        Restart<Corrected>(cluster, [.. cluster.Nodes]);
        Assert.Equal(total + 1, Run(cluster, "k"));
        cluster.AssertReplicasBecomeEqual();
    }

    private static TestCluster Formed(int size, RaftOptions raft) =>
        TestCluster.Formed(size, raft: raft, machines: MachinesOf<Corrected>());

    private static MachineRegistration[] MachinesOf<TBinary>()
        where TBinary : IReadingBinary =>
        [new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<FragileTally<TBinary>>())];

    private static void Restart<TBinary>(TestCluster cluster, params TestNode[] nodes)
        where TBinary : IReadingBinary
    {
        foreach (TestNode node in nodes)
            node.Kill();
        foreach (TestNode node in nodes)
        {
            node.Machines = MachinesOf<TBinary>();
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
    }

    private static void Spoil(TestNode node, bool isDeleted)
    {
        foreach (string path in node.Disk.ListFiles(Directory).Select(static name => $"{Directory}/{name}"))
        {
            if (isDeleted)
                node.Disk.Delete(path);
            else
                node.Disk.FlipBit(path, 200, 3);
        }
    }

    private static long Fill(TestCluster cluster)
    {
        for (int i = 0; i < 99; i++)
            Run(cluster, "k");
        return Run(cluster, "k");
    }

    private static long Run(TestCluster cluster, string name, long amount = 1)
    {
        TestCall call;
        do
        {
            cluster.RunUntil(() => cluster.HasOneLeader);
            call = cluster.Leader.Command(Tally.Add(name, amount));
            cluster.RunUntil(() => call.IsComplete);
        }
        while (call.Status is ReplyStatus.NotLeader or ReplyStatus.NoLeader);
        Assert.Equal(ReplyStatus.Ok, call.Status);
        return call.Number;
    }
}
