using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Runtime.Tests.Recovery;

public sealed class ForcedRecoveryTests
{
    [Theory]
    [InlineData(1UL, 0)]
    [InlineData(2UL, 0)]
    [InlineData(3UL, 50)]
    public void The_last_of_three_members_is_recovered_as_a_cluster_of_one_with_every_acknowledged_command(
        ulong seed, int snapshotThreshold)
    {
        TestCluster cluster = TestCluster.Formed(
            3, seed, TestCluster.Raft with { SnapshotThreshold = snapshotThreshold, TrailingLogs = 10 });
        for (int i = 0; i < 120; i++)
            Run(cluster, Tally.Add("k" + (i % 7), 1));
        cluster.AssertReplicasBecomeEqual();
        TestNode survivor = LeaveOne(cluster, cluster.Nodes[(int)(seed % 3)]);
        ulong term = survivor.Store.Load(GroupId.System).HardState.Term;

        RecoveryPlan plan = Recover(survivor);
        Assert.Equal((0u, 1u, 2, 2), (plan.Epoch, plan.NewEpoch, plan.Left.Count, plan.Groups.Count));
        survivor.Start();
        cluster.RunUntil(() =>
            survivor.Leads() && survivor.Leads(SystemMachine.MachineName) && survivor.Running!.Status.Members.Count == 1);
        Assert.Equal(1u, survivor.Running!.Status.Identity!.Epoch);
        Assert.True(survivor.Group(SystemMachine.MachineName)!.Term > term + 1_000_000, "Fencing numbers must keep rising.");
        TestCall total = survivor.Query(Tally.TotalOf("k0"));
        cluster.RunUntil(() => total.IsComplete);
        Assert.Equal(18, total.Number);
        Assert.Equal(19, Run(cluster, Tally.Add("k0", 1)).Number);

        // The cluster can grow again, and a lost member can return under its old name with an empty directory.
        TestNode lost = cluster.Nodes.First(node => node != survivor);
        lost.Wipe();
        lost.Start();
        TestNode.Order order = survivor.Administer(AdministrationAction.AddMember, lost.Name);
        cluster.RunUntil(() => order.Outcome is not null);
        Assert.Equal((AdministrationStatus.Done, 2), (order.Outcome!.Status, survivor.Group()!.CommittedConfiguration.Voters.Length));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void Commands_after_a_recovery_draw_other_ids_than_the_lost_ones_at_their_indexes()
    {
        TestCluster cluster = TestCluster.Formed(3, machines: TicketCalls.Machines<Tickets>());
        string kept = cluster.Issue("a").Text();
        cluster.AssertReplicasBecomeEqual();
        TestNode survivor = cluster.Nodes.First(static node => !node.Leads());
        survivor.Kill();
        TestCall[] lost = [.. Enumerable.Range(0, 10).Select(_ => cluster.Issue("a"))];
        Recover(LeaveOne(cluster, survivor));
        survivor.Start();
        cluster.RunUntil(() => survivor.Leads());

        TestCall next = cluster.Issue("a");

        Assert.NotEqual(lost.Single(call => call.Index == next.Index).Text(), next.Text());
        Assert.Equal([kept, next.Text()], cluster.Issued());
    }

    [Fact]
    public void A_former_member_that_returns_is_refused_and_changes_nothing()
    {
        TestCluster cluster = TestCluster.Formed(3);
        Run(cluster, Tally.Add("a", 1));
        cluster.AssertReplicasBecomeEqual();
        TestNode survivor = LeaveOne(cluster, cluster.Nodes[0]);
        Recover(survivor);
        survivor.Start();
        cluster.RunUntil(() => survivor.Leads());
        foreach (TestNode old in cluster.Nodes.Where(node => node != survivor))
            old.Start();
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Log.Count("recovered by force") > 0));
        cluster.RunFor(5_000);
        Assert.True(survivor.Leads());
        Assert.Single(survivor.Running!.Status.Members);
        Assert.All(cluster.Nodes.Where(node => node != survivor), node => Assert.Equal(0u, node.Running!.Status.Identity!.Epoch));

        // A load balancer follows readiness, and the two former members are a majority of their own.
        Assert.Null(survivor.Running.Status.WaitReason);
        Assert.All(cluster.Nodes.Skip(1), static node => Assert.Contains("recovered by force", node.Running!.Status.WaitReason));

        // They take no calls, also while the recovered node restarts.
        survivor.Kill();
        foreach (TestNode old in cluster.Nodes.Skip(1))
        {
            old.Transport.Diallers.ForEach(static dialler => dialler.OnNotOpened(Lane.Control, "nothing answers"));
            cluster.RunFor(1_000);
            TestCall[] calls = [old.Command(Tally.Add("a", 1)), old.Query(Tally.TotalOf("a"), ReadConsistency.Local)];
            Assert.All(calls, static call => Assert.Contains("recovered by force", call.Message));
            Assert.Equal(AdministrationStatus.Refused, old.Administer(AdministrationAction.RemoveMember, survivor.Name).Outcome?.Status);
            Assert.True(old.Running!.Status.IsSuperseded);
        }

        // Nor when an empty node answers in its place.
        survivor.Wipe();
        survivor.Start();
        cluster.RunFor(5_000);
        Assert.All(cluster.Nodes.Skip(1), static old => Assert.True(old.Running!.Status.IsSuperseded));
    }

    [Fact]
    public void A_recovery_under_another_cluster_id_leaves_the_other_members_serving()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode copy = cluster.Nodes.First(static node => !node.Leads() && !node.Leads(SystemMachine.MachineName));
        TestNode leader = cluster.Leader;
        copy.Kill();
        Recover(copy);
        copy.Options = copy.Options with { ClusterLabel = "practice" };
        copy.Start();
        cluster.RunUntil(() => leader.Log.Count("'practice'") > 0);
        cluster.RunFor(5_000);

        TestCall write = leader.Command(Tally.Add("a", 1));

        cluster.RunUntil(() => write.IsComplete);
        Assert.Equal(ReplyStatus.Ok, write.Status);
    }

    [Theory]
    [InlineData(1UL, 0)]
    [InlineData(2UL, 0)]
    [InlineData(3UL, 100)]
    [InlineData(4UL, 5_000)]
    public void Two_recovered_survivors_name_the_mistake_and_one_serves_when_the_other_stops(ulong seed, int apartMs)
    {
        TestCluster cluster = TestCluster.Formed(3, seed);
        Run(cluster, Tally.Add("a", 1));
        cluster.AssertReplicasBecomeEqual();
        TestNode kept = LeaveOne(cluster, cluster.Nodes[0]), other = cluster.Nodes[1];
        Recover(kept);
        Recover(other);
        other.Start();
        cluster.RunFor(apartMs);
        kept.Start();
        cluster.RunFor(5_000);
        Assert.All([kept, other], static node => Assert.Contains("removed each other", node.Running!.Status.WaitReason));
        Assert.Equal(0, kept.Log.Count("Stop it; or empty its data directory"));

        other.Kill();
        kept.Transport.Diallers.ForEach(static dialler => dialler.OnNotOpened(Lane.Control, "nothing answers"));

        cluster.RunUntil(() => kept.Running!.Status.WaitReason is null);
        TestCall total = kept.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => total.IsComplete);
        Assert.Equal((ReplyStatus.Ok, 1), (total.Status, total.Number));
    }

    [Fact]
    public void A_learner_that_is_the_only_survivor_can_be_recovered()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode learner = cluster.AddNewcomer();
        learner.Start();
        TestNode.Order order = cluster.Leader.Administer(AdministrationAction.AddMember, learner.Name, asLearner: true);
        cluster.RunUntil(() => order.Outcome is not null);
        Run(cluster, Tally.Add("a", 7));
        cluster.AssertReplicasBecomeEqual();
        LeaveOne(cluster, learner);
        Recover(learner);
        learner.Start();
        cluster.RunUntil(() => learner.Leads());
        Assert.Equal(8, Run(cluster, Tally.Add("a", 1)).Number);
        cluster.RunUntil(() => learner.Group()!.CommittedConfiguration.IsVoter(learner.Running!.Status.Identity!.RaftId));
    }

    [Fact]
    public void Inspecting_the_recovery_plan_changes_nothing()
    {
        TestCluster cluster = TestCluster.Formed(3);
        Run(cluster, Tally.Add("a", 1));
        TestNode survivor = LeaveOne(cluster, cluster.Nodes[1]);
        StoredGroup before = survivor.Store.Load(GroupId.System);
        using (ForcedRecovery recovery = Open(survivor))
            Assert.False(recovery.Plan.IsUnfinished);
        Assert.Equal(before, survivor.Store.Load(GroupId.System));
        foreach (TestNode node in cluster.Nodes)
            node.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        Assert.Equal(2, Run(cluster, Tally.Add("a", 1)).Number);
    }

    [Fact]
    public void A_forced_recovery_can_be_repeated()
    {
        TestCluster cluster = TestCluster.Formed(3);
        Run(cluster, Tally.Add("a", 1));
        cluster.AssertReplicasBecomeEqual();
        TestNode survivor = LeaveOne(cluster, cluster.Nodes[2]);
        Recover(survivor);
        RecoveryPlan second = Recover(survivor);
        Assert.Equal((1u, 2u, false), (second.Epoch, second.NewEpoch, second.IsUnfinished));
        survivor.Start();
        cluster.RunUntil(() => survivor.Leads());
        Assert.Equal(2, Run(cluster, Tally.Add("a", 1)).Number);
        Assert.Equal(2u, survivor.Running!.Status.Identity!.Epoch);
    }

    [Fact]
    public void A_log_that_has_lost_a_recovery_repeats_none_of_its_terms()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode survivor = LeaveOne(cluster, cluster.Nodes[2]);
        KeptLogStore before = survivor.Store.Copy();
        Recover(survivor);
        ulong first = survivor.Store.Load(GroupId.System).HardState.Term;
        survivor.Restore(before);

        Assert.Equal(2u, Recover(survivor).NewEpoch);

        Assert.Equal(first + ForcedRecovery.TermGap, survivor.Store.Load(GroupId.System).HardState.Term);
    }

    [Fact]
    public void An_unfinished_recovery_whose_entries_are_lost_writes_them_again()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode survivor = LeaveOne(cluster, cluster.Nodes[2]);
        var starts = survivor.Store.Groups.ToDictionary(
            static group => group, group => new LogPosition(survivor.Store.Load(group).LastIndex + 1, ForcedRecovery.TermGap));
        using (var directory = DataDirectory.Open(survivor.Disk, "/data"))
        {
            new RecoveryMarkerFile(directory).Write(new RecoveryMarker(1, starts));
            directory.WriteIdentity(directory.ReadIdentity()! with { Epoch = 1 });
        }

        Recover(survivor);

        survivor.Start();
        cluster.RunUntil(() => survivor.Leads());
    }

    [Fact]
    public void An_unfinished_recovery_is_refused_if_the_log_has_become_shorter()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode survivor = LeaveOne(cluster, cluster.Nodes[2]);
        var starts = survivor.Store.Groups.ToDictionary(
            static group => group, group => new LogPosition(survivor.Store.Load(group).LastIndex + (group.Value * 2) + 1, 9));
        using (var directory = DataDirectory.Open(survivor.Disk, "/data"))
            new RecoveryMarkerFile(directory).Write(new RecoveryMarker(1, starts));

        Assert.Contains("has become shorter", Assert.Throws<StorageFailedException>(() => Recover(survivor)).Message);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 0)]
    [InlineData(false, 1000)]
    [InlineData(true, 1000)]
    public void The_plan_names_a_damaged_or_missing_snapshot_unless_the_log_is_complete(bool isMissing, int trailing)
    {
        TestCluster cluster = TestCluster.Formed(1, raft: TestCluster.Raft with { TrailingLogs = trailing });
        Run(cluster, Tally.Add("a", 1));
        cluster.Snapshot(cluster.Leader);
        cluster.RunFor(100);
        string directory = $"/data/snap/{cluster.Leader.Group()!.Group}";
        TestNode survivor = LeaveOne(cluster, cluster.Leader);
        string file = $"{directory}/{survivor.Disk.ListFiles(directory).Single()}";
        Assert.Empty(Damaged());

        if (isMissing)
            survivor.Disk.Delete(file);
        else
            survivor.Disk.FlipBit(file, 100, 3);

        Assert.Equal(trailing == 0 ? [TestCluster.Machine] : [], Damaged());

        string[] Damaged()
        {
            using ForcedRecovery recovery = Open(survivor);
            return [.. recovery.Plan.Groups.Where(static group => group.Damage is not null).Select(static group => group.Name)];
        }
    }

    [Fact]
    public void Directories_that_are_in_use_or_empty_are_refused()
    {
        TestCluster cluster = TestCluster.Formed(1);
        Assert.Throws<StorageFailedException>(() => Open(cluster.Leader));
        TestNode newcomer = cluster.AddNewcomer();
        Assert.Contains("no data directory", Assert.Throws<StorageFailedException>(() => Open(newcomer)).Message, StringComparison.Ordinal);
        newcomer.Start();
        newcomer.Kill();
        Assert.Contains(
            "belongs to no cluster", Assert.Throws<StorageFailedException>(() => Open(newcomer)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_refusal_of_a_distrusted_survivor_names_the_record_whose_deletion_lets_it_recover(bool hasLostEntries)
    {
        TestCluster cluster = TestCluster.Formed(3);
        Run(cluster, Tally.Add("a", 1));
        GroupId group = cluster.Leader.Group()!.Group;
        TestNode survivor = LeaveOne(cluster, cluster.Leader);
        var distrust = new DistrustFiles(survivor.Disk, "/data/distrust");
        string record = hasLostEntries ? distrust.LostEntriesPath : distrust.PathOf(group);
        if (hasLostEntries)
            distrust.KeepLostEntries("Wipe it.");
        else
            distrust.Keep(new QuarantineRecord(group, 1, "Wipe it."));

        string refusal = Assert.Throws<StorageFailedException>(() => Open(survivor)).Message;

        Assert.Contains($"delete {record},", refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("Wipe", refusal, StringComparison.Ordinal);
        survivor.Disk.Delete(record);
        Recover(survivor);
        survivor.Start();
        Run(cluster, Tally.Add("a", 1));
    }

    [Fact]
    public void Entries_that_the_snapshots_cover_need_not_be_readable()
    {
        TestCluster cluster = TestCluster.Formed(1, raft: TestCluster.Raft with { TrailingLogs = 10 });
        TestNode survivor = cluster.Leader;
        Run(cluster, Tally.Add("a", 1));
        cluster.Snapshot(survivor, TestCluster.Machine);
        cluster.Snapshot(survivor, SystemMachine.MachineName);
        LeaveOne(cluster, survivor).Store.FailsOnRead = true;

        Recover(survivor);

        survivor.Store.FailsOnRead = false;
        survivor.Start();
        Assert.Equal(2, Run(cluster, Tally.Add("a", 1)).Number);
    }

    private static TestNode LeaveOne(TestCluster cluster, TestNode survivor)
    {
        foreach (TestNode node in cluster.Nodes.Where(static node => node.Running is not null))
            node.Kill();
        return survivor;
    }

    private static ForcedRecovery Open(TestNode node) => ForcedRecovery.Open(node.Disk, "/data", _ => node.Store);

    private static RecoveryPlan Recover(TestNode node)
    {
        using ForcedRecovery recovery = Open(node);
        recovery.Carry();
        return recovery.Plan;
    }

    private static TestCall Run(TestCluster cluster, byte[] command)
    {
        while (true)
        {
            cluster.RunUntil(() => cluster.HasOneLeader);
            TestCall call = cluster.Leader.Command(command);
            cluster.RunUntil(() => call.IsComplete);
            if (call.Status == ReplyStatus.Ok)
                return call;
            Assert.True(
                call.Status is ReplyStatus.NotLeader or ReplyStatus.NoLeader or ReplyStatus.Overloaded, $"{call.Status} {call.Message}");
        }
    }
}
