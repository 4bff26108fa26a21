using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Distrust;

/// <summary>Machines that diverge on one replica, on virtual time.</summary>
[Collection("diverging")]
public sealed class QuarantineTests : IDisposable
{
    public QuarantineTests() => Reset();

    public void Dispose() => Reset();

    [Fact]
    public void A_second_node_that_computes_another_state_from_the_log_is_reinstalled_before_it_votes()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode first = cluster.Leader;
        Add(cluster, 3);
        DivergingTally.Divergence = 1;
        TestNode second = cluster.AddNewcomer();
        second.Machines = [new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<DivergingTally>())];
        second.Start();

        TestNode.Order order = first.Administer(AdministrationAction.AddMember, second.Name);
        cluster.RunUntil(() => order.Outcome is not null);
        cluster.RunFor(2000);

        Assert.Equal(AdministrationStatus.Done, order.Outcome!.Status);
        Assert.Null(first.Group()!.Quarantine);
        Assert.Equal(1, second.Group()!.SnapshotsInstalled);
        Assert.Equal(3, second.Query(Tally.TotalOf("a"), ReadConsistency.Local).Number);
    }

    [Fact]
    public void A_follower_that_diverges_is_quarantined_until_its_state_is_reinstalled()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        DivergingTally.Divergence = 1;
        Add(cluster, 3);
        cluster.RunUntil(() => diverging.Group()!.Quarantine is not null);
        DivergingTally.Divergence = 0;
        TestCall local = diverging.Query(Tally.TotalOf("a"), ReadConsistency.Local);
        Assert.Equal(ReplyStatus.MachineHalted, local.Status);
        Assert.Contains("in quarantine", local.Message, StringComparison.Ordinal);
        TestCall linearizable = diverging.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => linearizable.IsComplete);
        Assert.Equal(ReplyStatus.NotLeader, linearizable.Status);
        Assert.Equal(cluster.Leader.Name, linearizable.LeaderName);
        Assert.Equal(diverging.Group()!.Quarantine, diverging.Group()!.HaltReason);

        cluster.RunUntil(() => diverging.Group()!.Quarantine is null);
        Assert.Equal(1, diverging.Group()!.SnapshotsInstalled);
        Assert.Equal(1, diverging.Group()!.Activity.Quarantines);
        local = diverging.Query(Tally.TotalOf("a"), ReadConsistency.Local);
        Assert.Equal(ReplyStatus.Ok, local.Status);
        Assert.Equal(3, local.Number);
        cluster.AssertReplicasBecomeEqual();
        cluster.AssertAllCallsEnded();
        Assert.Empty(diverging.Disk.ListFiles("/data/distrust"));
    }

    [Fact]
    public void A_replica_that_passes_its_proof_and_diverges_later_is_reinstalled_ever_more_rarely()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        DivergingTally.Divergence = 1;

        for (int i = 0; i < 60; i++)
        {
            Add(cluster, 1);
            cluster.RunFor(1000);
        }

        Assert.InRange(diverging.Group()!.SnapshotsInstalled, 3, 12);
    }

    [Fact]
    public void A_preferred_voter_in_quarantine_is_offered_no_leadership()
    {
        var cluster = new TestCluster(3, raft: Raft with { ReinstallQuarantined = false });
        TestNode preferred = cluster.Nodes[^1];
        preferred.Machines = [new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<DivergingTally>())];
        preferred.Options = preferred.Options with { Raft = preferred.Options.Raft with { Priority = 5 } };
        cluster.Nodes.ForEach(static node => node.Start());
        var admin = new ClusterAdmin(preferred.Running!);
        admin.SetDrained(true);
        cluster.RunUntil(() => cluster.IsSettled && !preferred.Leads());
        DivergingTally.Divergence = 1;
        Add(cluster, 1);
        cluster.RunUntil(() => preferred.Group()!.Quarantine is not null);

        admin.SetDrained(false);

        for (int ms = 0; ms < 10 * Raft.ElectionTimeoutMaxMs; ms += 10)
        {
            cluster.RunFor(10);
            Assert.True(cluster.Leader.Running!.RunningParts.Groups.Find(TestCluster.Machine)!.Parts.Core.Status.TransferTarget.IsNone);
        }
    }

    [Fact]
    public void The_other_members_keep_serving_and_the_leader_reports_the_quarantine()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging, Raft with { ReinstallQuarantined = false });
        DivergingTally.Divergence = 1;
        Add(cluster, 3);
        cluster.RunUntil(() => PeerOf(cluster, diverging).Distrust is not null);
        Assert.Equal(diverging.Group()!.Quarantine, PeerOf(cluster, diverging).Distrust);
        Assert.Contains("raft.reinstall_quarantined is off", diverging.Group()!.Quarantine, StringComparison.Ordinal);
        ulong applied = diverging.Group()!.Applied;
        Assert.Equal(9, Add(cluster, 6));
        cluster.RunFor(5000);
        Assert.Equal(applied, diverging.Group()!.Applied);
        Assert.Equal(cluster.Leader.Group()!.LastIndex, diverging.Group()!.LastIndex);
    }

    [Fact]
    public void A_quarantined_node_votes_and_replicates_but_takes_no_leadership()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging, Raft with { ReinstallQuarantined = false });
        DivergingTally.Divergence = 1;
        Add(cluster, 1);
        cluster.RunUntil(() => PeerOf(cluster, diverging).Distrust is not null);
        TestNode old = cluster.Leader;
        TestNode.Inspection transfer = old.Carry(GroupOperationKind.TransferLeadership, diverging.Name);
        cluster.RunUntil(() => transfer.Status is not null);
        cluster.RunFor(1000);
        Assert.Equal(old, cluster.Leader);
        old.Kill();
        cluster.RunUntil(() => cluster.HasOneLeader);
        Assert.NotEqual(diverging, cluster.Leader);
        Add(cluster, 1); // the quarantined node is needed for the majority
    }

    [Fact]
    public void A_quarantine_survives_a_restart()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging, Raft with { ReinstallQuarantined = false });
        DivergingTally.Divergence = 1;
        Add(cluster, 1);
        cluster.RunUntil(() => PeerOf(cluster, diverging).Distrust is not null);
        string why = diverging.Group()!.Quarantine!;
        DivergingTally.Divergence = 0; // without the divergence, a replay of the log would give the correct state again
        diverging.Kill();
        diverging.Start();
        cluster.RunUntil(() => diverging.Group() is not null);
        Assert.Equal(why, diverging.Group()!.Quarantine);
        Assert.Equal(ReplyStatus.MachineHalted, diverging.Query(Tally.TotalOf("a"), ReadConsistency.Local).Status);
        cluster.RunFor(3000);
        Assert.Equal(why, diverging.Group()!.Quarantine);

        diverging.Kill();
        diverging.Options = diverging.Options with { Raft = Raft };
        diverging.Start();
        cluster.RunUntil(() => diverging.Group() is { Quarantine: null });
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_leader_that_diverges_transfers_leadership_and_is_reinstalled_by_its_successor()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        DivergingCluster.MakeLeader(cluster, diverging);
        DivergingTally.Divergence = 1;
        Add(cluster, 1);
        cluster.RunUntil(() => cluster.Nodes.Any(node => node != diverging && node.Leads()), withinMs: 1000);
        DivergingTally.Divergence = 0;
        Assert.NotNull(diverging.Group()!.Quarantine);
        cluster.RunUntil(() => diverging.Group()!.Quarantine is null);
        Assert.Equal(3, Add(cluster, 2));
        cluster.AssertReplicasBecomeEqual();
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void Two_voters_that_differ_are_both_quarantined_until_an_operator_chooses_a_state()
    {
        TestCluster cluster = DivergingCluster.Start(2, out TestNode diverging);
        DivergingCluster.MakeLeader(cluster, diverging);
        TestNode other = cluster.Nodes.Single(node => node != diverging);
        DivergingTally.Divergence = 1;
        cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => cluster.Nodes.All(NamesNoMajority));
        DivergingTally.Divergence = 0;
        cluster.RunFor(3000);
        Assert.All(cluster.Nodes, node => Assert.False(node.Leads()));
        Assert.All(
            cluster.Nodes, node => Assert.Equal(ReplyStatus.MachineHalted, node.Query(Tally.TotalOf("a"), ReadConsistency.Local).Status));

        string file = $"/data/distrust/group-{other.Group()!.Group.Value}.json";
        Assert.Contains(file, other.Group()!.Quarantine, StringComparison.Ordinal);
        other.Kill();
        other.Disk.Delete(file);
        other.Start();
        cluster.RunUntil(() => other.Leads() && diverging.Group()!.Quarantine is null);
        Assert.Equal(2, Add(cluster, 1));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_leader_that_found_no_majority_still_enters_quarantine_after_another_election()
    {
        TestCluster cluster = DivergingCluster.Start(2, out TestNode diverging);
        TestNode leader = cluster.Leader;
        DivergingTally.Divergence = 1;
        leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => NamesNoMajority(diverging));
        cluster.Network.Cut(diverging.Address, leader.Address);
        cluster.RunUntil(() => !leader.Leads());
        Assert.False(NamesNoMajority(leader));

        cluster.Network.Heal();

        cluster.RunUntil(() => NamesNoMajority(leader));
    }

    [Fact]
    public void Two_differing_replicas_are_quarantined_until_the_third_voter_decides()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        TestNode leader = cluster.Leader;
        TestNode third = cluster.Nodes.Single(node => node != leader && node != diverging);
        third.Kill();
        DivergingTally.Divergence = 1;
        leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => leader.Group()!.Quarantine is not null && diverging.Group()!.Quarantine is not null);
        DivergingTally.Divergence = 0;
        cluster.RunFor(3000);
        Assert.True(leader.Leads());
        foreach (TestNode node in new[] { leader, diverging })
        {
            Assert.Contains("it isn't known yet", node.Group()!.Quarantine, StringComparison.Ordinal);
            Assert.Equal(ReplyStatus.MachineHalted, node.Query(Tally.TotalOf("a"), ReadConsistency.Local).Status);
        }

        TestCall refused = leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => refused.IsComplete);
        Assert.Equal(ReplyStatus.MachineHalted, refused.Status);
        third.Start();
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group() is { Quarantine: null }));
        Assert.Equal(1, diverging.Group()!.SnapshotsInstalled);
        Assert.Equal(2, Add(cluster, 1));
        cluster.AssertReplicasBecomeEqual();
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void A_quarantined_leader_in_the_minority_is_reinstalled_when_the_third_voter_is_back()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        DivergingCluster.MakeLeader(cluster, diverging);
        TestNode[] others = [.. cluster.Nodes.Where(node => node != diverging)];
        others[0].Kill();
        DivergingTally.Divergence = 1;
        diverging.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => diverging.Group()!.Quarantine is not null && others[1].Group()!.Quarantine is not null);
        DivergingTally.Divergence = 0;
        others[0].Start();
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group() is { Quarantine: null }) && cluster.HasOneLeader);
        Assert.Equal(1, diverging.Group()!.SnapshotsInstalled);
        Assert.All(others, node => Assert.Equal(0, node.Group()!.SnapshotsInstalled));
        Assert.Equal(2, Add(cluster, 1));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_state_that_keeps_diverging_stays_in_quarantine_and_is_reinstalled_less_and_less_often()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        DivergingTally.Divergence = 1;
        for (int i = 0; i < 400; i++)
        {
            Add(cluster, 1);
            cluster.RunFor(50);
            Assert.True(i < 5 || diverging.Group()!.Quarantine is not null, "it diverges with every command");
        }

        Assert.InRange(diverging.Group()!.SnapshotsInstalled, 3, 9);
        DivergingTally.Divergence = 0;
        cluster.RunUntil(() => diverging.Group()!.Quarantine is null, withinMs: 600_000);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_quarantined_replica_does_not_decide_between_two_others_that_differ()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode first, Raft with { ReinstallQuarantined = false });
        DivergingTally.Divergence = 1;
        Add(cluster, 1);
        cluster.RunUntil(() => first.Group()!.Quarantine is not null);
        DivergingTally.Divergence = 0;
        TestNode second = cluster.Nodes.First(node => node != first);
        TestNode right = cluster.Nodes.Single(node => node != first && node != second);
        second.Kill();
        second.Machines = first.Machines;
        second.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        DivergingCluster.MakeLeader(cluster, second);
        cluster.RunUntil(() => PeerOf(cluster, first).Distrust is not null);

        DivergingTally.Divergence = 1;
        second.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => NamesNoMajority(second) && NamesNoMajority(right));
    }

    [Theory]
    [InlineData("storage")]
    [InlineData("snapshots")]
    [InlineData("apply")]
    public void After_a_crash_during_the_reinstallation_the_quarantine_still_ends(string held)
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        Add(cluster, 30);
        DivergingTally.Divergence = 1;
        Add(cluster, 1);
        cluster.RunUntil(() => PeerOf(cluster, diverging).Distrust is not null);
        DivergingTally.Divergence = 0;
        for (int turns = 0; turns < 40; turns += 3)
        {
            cluster.RunFor(turns);
            cluster.Held.Hold(name => name.StartsWith(held, StringComparison.Ordinal));
            cluster.RunFor(30);
            diverging.Kill();
            cluster.Held.Release();
            diverging.Start();
            cluster.RunUntil(() => diverging.Group() is not null);
        }

        cluster.RunUntil(() => diverging.Group()!.Quarantine is null);
        cluster.AssertReplicasBecomeEqual();
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void A_busy_group_is_compared_at_indexes_whose_hashes_all_replicas_still_have()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging, Raft with { ReinstallQuarantined = false });
        TestCall? last = null;
        for (int i = 0; i < 200 && diverging.Group()!.Quarantine is null; i++)
        {
            DivergingTally.Divergence = i == 0 ? 1 : 0;
            for (int j = 0; j < 20; j++)
                last = cluster.Leader.Command(Tally.Add("a", 1));
            cluster.RunFor(5);
        }

        cluster.RunUntil(() => last!.IsComplete);
        Assert.NotNull(diverging.Group()!.Quarantine);
    }

    private static RaftOptions Raft => DivergingCluster.Raft;

    /// <summary>Adds 1 so many times, and returns the last total.</summary>
    private static long Add(TestCluster cluster, int times)
    {
        long total = 0;
        for (int i = 0; i < times; i++)
        {
            TestCall call = cluster.Leader.Command(Tally.Add("a", 1));
            cluster.RunUntil(() => call.IsComplete);
            total = call.Status == ReplyStatus.Ok ? call.Number : total;
        }

        return total;
    }

    private static bool NamesNoMajority(TestNode node) =>
        node.Group()!.Quarantine?.Contains("no majority", StringComparison.Ordinal) == true;

    private static PeerStatus PeerOf(TestCluster cluster, TestNode node) =>
        cluster.Leader.Group()!.Peers.Single(peer => peer.Name == node.Name);

    private static void Reset() => DivergingTally.Divergence = DivergingTally.HiddenDivergence = 0;
}
