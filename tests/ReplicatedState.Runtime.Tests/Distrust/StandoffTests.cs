using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Testing;
using static ReplicatedState.Runtime.Tests.Distrust.StandoffSteps;

namespace ReplicatedState.Runtime.Tests.Distrust;

/// <summary>A difference that no majority decides at once ends in a verdict, and an operator's choice ends the quarantine.</summary>
[Collection("diverging")]
public sealed class StandoffTests : IDisposable
{
    private const int Threshold = 20;

    private static RaftOptions Compacting => TestCluster.Raft with { SnapshotThreshold = Threshold, TrailingLogs = 0 };

    public void Dispose() => DivergingTally.Divergence = DivergingTally.HiddenDivergence = 0;

    [Fact]
    public void A_learner_that_differs_is_quarantined_with_the_voters_and_does_not_undo_the_operators_choice()
    {
        TestCluster cluster = DivergingCluster.Start(2, out TestNode diverging);
        TestNode kept = cluster.Leader;
        TestNode learner = cluster.AddNewcomer();
        learner.Machines = diverging.Machines;
        learner.Start();
        TestNode.Order order = kept.Administer(AdministrationAction.AddMember, learner.Name, asLearner: true);
        cluster.RunUntil(() => order.Outcome is not null && cluster.IsSettled);
        Diverge(cluster);
        cluster.RunUntil(() => cluster.Nodes.All(NamesNoMajority));

        // As if the verdict had missed the learner: it replays the log, diverges again and reports its hash.
        DivergingTally.Divergence = 1;
        Keep(learner);
        Keep(kept);

        AssertEnds(cluster);
        Assert.Equal((0, 1), (kept.Group()!.SnapshotsInstalled, learner.Group()!.SnapshotsInstalled));
    }

    [Fact]
    public void A_replica_that_diverges_again_from_the_only_trusted_voter_is_reinstalled_again()
    {
        TestCluster cluster = DivergingCluster.Start(2, out TestNode diverging);
        TestNode kept = cluster.Leader;
        Diverge(cluster);
        cluster.RunUntil(() => cluster.Nodes.All(NamesNoMajority));
        cluster.Network.TransmissionUs = static (lane, _) => lane == Lane.Snapshot ? 200_000 : 0;
        Keep(kept);
        cluster.RunUntil(() => kept.Group() is { SnapshotIndex: > 0 });

        DivergingTally.Divergence = 1;
        kept.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => diverging.Group()!.SnapshotsInstalled == 1 && diverging.Group()!.Applied > kept.Group()!.SnapshotIndex);
        DivergingTally.Divergence = 0;
        diverging.Actors.Hold(static name => name.StartsWith("snapshots", StringComparison.Ordinal)); // its new record is slow to sync
        cluster.RunFor(500);
        diverging.Actors.Release();

        AssertEnds(cluster);
        Assert.Equal(2, diverging.Group()!.SnapshotsInstalled);
    }

    [Fact]
    public void Replicas_that_diverge_again_are_reinstalled_although_the_trusted_voters_are_no_majority()
    {
        TestCluster cluster = DivergingCluster.Start(4, out TestNode diverging);
        TestNode leader = cluster.Leader;
        TestNode right = cluster.Nodes.First(node => node != diverging && node != leader);
        TestNode[] wrong = [.. cluster.Nodes.Except([leader, right])];
        foreach (TestNode node in wrong)
        {
            node.Kill();
            node.Machines = diverging.Machines;
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        Diverge(cluster);
        cluster.RunUntil(() => cluster.Nodes.All(NamesNoMajority));
        Array.ForEach(wrong, static node => node.Actors.Hold(static name => name.StartsWith("snapshots", StringComparison.Ordinal)));
        Keep(leader);

        // The two held nodes may take both of the leader's transfers, until it gives them up.
        cluster.RunUntil(() => right.Group() is { Quarantine: null }, withinMs: Runtime.Snapshots.SnapshotSender.GiveUpAfterMs + 10_000);
        cluster.RunFor(200);

        DivergingTally.Divergence = 1;
        Add(cluster, 1);
        Array.ForEach(wrong, static node => node.Actors.Release());
        cluster.RunUntil(() => wrong.All(node => node.Group() is { SnapshotsInstalled: > 0 } it && it.Applied == leader.Group()!.Applied));
        DivergingTally.Divergence = 0;

        AssertEnds(cluster);
        Assert.Equal(0, leader.Group()!.SnapshotsInstalled);
        Assert.All(wrong, static node => Assert.Equal(2, node.Group()!.SnapshotsInstalled));
    }

    [Fact]
    public void Two_reinstalled_replicas_that_agree_are_not_overwritten_by_a_leader_that_differs()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        TestNode[] others = [.. cluster.Nodes.Where(node => node != diverging)];
        Add(cluster, 1);
        cluster.Network.TransmissionUs = static (lane, _) => lane == Lane.Snapshot ? 200_000 : 0;
        foreach (TestNode node in others)
        {
            var record = new QuarantineRecord(node.Group()!.Group, node.Group()!.Applied, "It diverged.");
            node.Kill();
            new DistrustFiles(node.Disk, "/data/distrust").Keep(record);
        }

        Array.ForEach(others, static node => node.Start());
        cluster.RunUntil(() => diverging.Leads() && diverging.Group()!.SnapshotIndex > 0);
        Diverge(cluster);
        cluster.RunUntil(() => others.All(static node => node.Group()!.SnapshotsInstalled == 1));
        cluster.Network.Cut(others[0].Address, diverging.Address); // so that one of them reports first
        cluster.RunFor(500);
        cluster.Network.Heal();
        cluster.RunFor(10_000);

        Assert.All(others, static node => Assert.Equal(1, node.Group()!.SnapshotsInstalled));
        Assert.All(others, static node => Assert.NotNull(node.Group()!.Quarantine));
    }

    [Fact]
    public void A_voter_whose_snapshot_was_refused_only_briefly_is_still_waited_for()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging, Compacting);
        TestNode third = KillThird(cluster, diverging);
        Add(cluster, 2 * Threshold);
        DoubtStates(cluster, diverging);
        third.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        cluster.RunFor(200);
        third.Kill();

        cluster.RunFor(10_000);

        Assert.DoesNotContain(cluster.Nodes, NamesNoMajority);
    }

    [Fact]
    public void A_difference_of_states_goes_to_the_operator_if_the_deciding_voter_needs_a_snapshot()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging, Compacting);
        TestNode leader = cluster.Leader;
        TestNode third = KillThird(cluster, diverging);
        Add(cluster, 2 * Threshold);
        DoubtStates(cluster, diverging);

        third.Start();

        cluster.RunUntil(() => cluster.Nodes.All(NamesNoMajority));
        Assert.Equal(0, third.Group()!.SnapshotsInstalled);
        Keep(leader);
        AssertEnds(cluster);
    }

    [Fact]
    public void A_leader_in_doubt_orders_no_further_hashes_while_the_deciding_voter_is_down()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        KillThird(cluster, diverging);
        DoubtStates(cluster, diverging);
        ulong last = cluster.Leader.Group()!.LastIndex;

        cluster.RunFor(10_000);

        Assert.Equal(last, cluster.Leader.Group()!.LastIndex);
    }

    [Fact]
    public void A_leader_in_doubt_orders_another_hash_for_a_voter_that_restarts_behind_the_first()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        TestNode third = cluster.Nodes.Single(node => node != diverging && !node.Leads());
        cluster.Network.Cut(third.Address, cluster.Leader.Address);
        DoubtStates(cluster, diverging);
        third.Carry(GroupOperationKind.Snapshot);
        cluster.RunUntil(() => third.Group()!.SnapshotIndex >= cluster.Leader.Group()!.StateComparison!.Index);
        third.Kill();
        cluster.Network.Heal();

        third.Start();

        AssertEnds(cluster);
        Assert.Equal(1, diverging.Group()!.SnapshotsInstalled);
    }

    [Fact]
    public void A_new_leader_without_a_hash_of_its_state_orders_one_for_followers_in_doubt()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        TestNode right = cluster.Leader;
        TestNode third = cluster.Nodes.Single(node => node != diverging && node != right);
        cluster.Network.Cut(third.Address, right.Address);
        DoubtStates(cluster, diverging);
        third.Carry(GroupOperationKind.Snapshot);
        cluster.RunUntil(() => third.Group()!.SnapshotIndex >= right.Group()!.StateComparison!.Index);
        third.Kill();
        third.Start();
        right.Administer(AdministrationAction.TransferLeadership, third.Name, group: TestCluster.Machine);
        cluster.Network.Heal();

        cluster.RunUntil(() => third.Leads());

        AssertEnds(cluster);
        Assert.Equal((0, 1), (right.Group()!.SnapshotsInstalled, diverging.Group()!.SnapshotsInstalled));
    }

    [Fact]
    public void A_doubt_of_states_ends_when_the_other_voter_restarts_and_replays_to_the_leaders_state()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        TestNode leader = cluster.Leader;
        KillThird(cluster, diverging);
        DoubtStates(cluster, diverging);
        ulong term = leader.Group()!.Term;

        diverging.Kill();
        diverging.Start();

        cluster.RunUntil(() => leader.Group()!.Quarantine is null);
        Assert.Equal(term, leader.Group()!.Term);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_difference_gets_its_verdict_although_many_entries_were_applied_during_the_doubt(bool isThirdStranded)
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging, TestCluster.Raft with { TrailingLogs = 0 });
        TestNode leader = cluster.Leader;
        TestNode third = KillThird(cluster, diverging);
        DivergingTally.Divergence = 1;
        TestCall first = leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => first.IsComplete && diverging.Group()!.Applied >= first.Index);
        DivergingTally.Divergence = 0;
        if (isThirdStranded)
            leader.Carry(GroupOperationKind.Snapshot);
        cluster.Network.TransmissionUs = static (lane, _) => lane == Lane.Bulk ? 150_000 : 0;
        Add(cluster, 100);
        cluster.RunUntil(() => leader.Group()!.Applied >= first.Index + 100);

        third.Start();

        if (isThirdStranded)
        {
            cluster.RunUntil(() => cluster.Nodes.All(NamesNoMajority));
            Keep(leader);
        }

        AssertEnds(cluster);
        Assert.Equal((0, 1), (leader.Group()!.SnapshotsInstalled, diverging.Group()!.SnapshotsInstalled));
    }

    [Fact]
    public void A_voter_that_restarts_and_replays_to_the_leaders_hash_is_not_quarantined_for_its_earlier_one()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        TestNode leader = cluster.Leader;
        KillThird(cluster, diverging);
        Diverge(cluster);
        cluster.RunUntil(() => leader.Group()!.Quarantine is not null);
        diverging.Kill();
        diverging.Start();
        cluster.RunUntil(() => leader.Group()!.Quarantine is null);

        Add(cluster, 100);
        cluster.RunFor(2_000);

        Assert.Equal(0, diverging.Group()!.Activity.Quarantines);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_ordered_snapshot_is_confirmed_later_and_sent_to_the_deciding_voter_after_an_election(bool isLeaderKept)
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging, TestCluster.Raft with { TrailingLogs = 0 });
        TestNode right = cluster.Leader;
        TestNode third = KillThird(cluster, diverging);
        Add(cluster, Threshold);
        right.Carry(GroupOperationKind.Snapshot);
        diverging.Carry(GroupOperationKind.Snapshot);
        cluster.RunFor(1_000);
        Diverge(cluster);
        cluster.RunUntil(() => right.Group()!.Quarantine is not null && diverging.Group()!.Quarantine is not null);
        ulong term = right.Group()!.Term;
        do
        {
            cluster.Network.Isolate(right.Address, [diverging.Address]);
            cluster.RunFor(1_000);
            cluster.Network.Heal();
            cluster.RunUntil(() => cluster.IsSettled);
        }
        while (right.Leads() != isLeaderKept);
        Assert.True(right.Group()!.Term > term);

        third.Start();

        AssertEnds(cluster);
        Assert.Equal((0, 1), (right.Group()!.Activity.Quarantines, diverging.Group()!.Activity.Quarantines));
    }

    [Fact]
    public void The_leader_learns_that_a_quarantine_has_ended_although_the_report_was_lost()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        Diverge(cluster);
        cluster.RunUntil(() => diverging.Group()!.SnapshotsInstalled == 1);
        diverging.Actors.Hold(static name => name.StartsWith("snapshots", StringComparison.Ordinal));
        cluster.RunFor(500);
        Assert.NotNull(diverging.Group()!.Quarantine);

        cluster.Network.Judge = (from, _, _, _) => from == diverging.Address ? FrameFate.Lost : FrameFate.Arrives;
        diverging.Actors.Release();
        cluster.RunFor(1_000);
        Assert.Null(diverging.Group()!.Quarantine);
        cluster.Network.Judge = null;

        cluster.RunUntil(() => cluster.Leader.Group()!.Peers.All(static peer => peer.Distrust is null), withinMs: 2_000);
    }
}
