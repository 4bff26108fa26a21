using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Recovery;
using ReplicatedState.Runtime.Wire;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Distrust;

/// <summary>
/// States that differ although all replies were equal. These tests share a collection with the other users of <see cref="DivergingTally"/>,
/// whose properties are static.
/// </summary>
[Collection("diverging")]
public sealed class StateComparisonTests : IDisposable
{
    public StateComparisonTests() => Reset();

    public void Dispose() => Reset();

    [Fact]
    public void The_states_of_a_busy_group_are_compared_at_one_index()
    {
        TestCluster cluster = DivergingCluster.Start(3, out _);
        TestNode.Order order = cluster.Nodes[1].Administer(AdministrationAction.CompareStates, group: TestCluster.Machine);
        for (int i = 0; order.Outcome is null && i < 500; i++)
        {
            cluster.Leader.Command(Tally.Add("a", 1));
            cluster.RunFor(1);
        }

        Assert.Equal(AdministrationStatus.Done, order.Outcome!.Status);
        Assert.Contains("all states are equal", order.Outcome.Message, StringComparison.Ordinal);
        StateComparison comparison = cluster.Leader.Group()!.StateComparison!;
        Assert.Equal(order.Outcome.Index, comparison.Index);
        Assert.Equal(["n1", "n2", "n3"], comparison.Equal.Order(StringComparer.Ordinal));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_member_that_has_halted_is_named_with_its_reason_and_not_as_diverged()
    {
        TestCluster cluster = TestCluster.Formed(3, machines: Machines<Second>());
        TestNode halted = cluster.Nodes.First(node => node != cluster.Leader);
        halted.Kill();
        halted.Machines = Machines<First>();
        halted.Start();
        cluster.RunUntil(() => cluster.HasOneLeader && cluster.Leader.Group()!.Peers.Any(static peer => peer.Distrust is not null));

        TestNode.Order order = cluster.Leader.Administer(AdministrationAction.CompareStates, group: TestCluster.Machine);
        cluster.RunUntil(() => order.Outcome is not null);

        Assert.Equal(AdministrationStatus.Refused, order.Outcome!.Status);
        Assert.Matches($"'{halted.Name}' says: .*this binary has version 1", order.Outcome.Message);
        Assert.DoesNotContain("quarantine", order.Outcome.Message, StringComparison.Ordinal);

        static MachineRegistration[] Machines<TVersion>()
            where TVersion : ISourceVersion => [new(TestCluster.Machine, StateMachineDefinition.Of<VersionedTally<TVersion>>())];
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_state_that_cannot_be_hashed_quarantines_no_replica_and_stops_no_node(bool lacksMemory)
    {
        TestCluster cluster =
            TestCluster.Formed(3, machines: lacksMemory ? ShapedTally<HugeState>.Machines : ShapedTally<EndlessState>.Machines);
        TestNode.Order order = cluster.Leader.Administer(AdministrationAction.CompareStates, group: TestCluster.Machine, timeoutMs: 3000);
        cluster.RunUntil(() => order.Outcome is not null && cluster.Nodes.All(static node => node.Log.Count("can't be hashed") > 0));
        Assert.NotEqual(AdministrationStatus.Done, order.Outcome!.Status);
        TestCall call = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => call.IsComplete);
        Assert.Equal(ReplyStatus.Ok, call.Status);
    }

    [Fact]
    public void A_replica_whose_state_differs_without_a_differing_reply_is_found_and_reinstalled()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        DivergingTally.HiddenDivergence = 1;
        Add(cluster);
        cluster.RunFor(1000);
        DivergingTally.HiddenDivergence = 0;
        Assert.Null(diverging.Group()!.Quarantine); // the replies are equal
        TestNode.Order order = cluster.Leader.Administer(AdministrationAction.CompareStates, group: TestCluster.Machine);
        cluster.RunUntil(() => order.Outcome is not null);
        Assert.Equal(AdministrationStatus.Refused, order.Outcome!.Status);
        Assert.Contains($"Different, or not trusted: {diverging.Name}.", order.Outcome.Message, StringComparison.Ordinal);
        cluster.RunUntil(() => diverging.Group()!.SnapshotsInstalled == 1 && diverging.Group()!.Quarantine is null);
        Assert.Equal(1, diverging.Log.Count("the hash of its state is"));
        cluster.AssertReplicasBecomeEqual();
        cluster.RunUntil(() => cluster.Leader.Group()!.Peers.All(peer => peer.Distrust is null));
        order = cluster.Leader.Administer(AdministrationAction.CompareStates, group: TestCluster.Machine);
        cluster.RunUntil(() => order.Outcome is not null);
        Assert.Equal(AdministrationStatus.Done, order.Outcome!.Status);
    }

    [Fact]
    public void A_leader_whose_state_differs_without_a_differing_reply_transfers_leadership()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        DivergingCluster.MakeLeader(cluster, diverging);
        DivergingTally.HiddenDivergence = 1;
        Add(cluster);
        cluster.RunFor(200);
        DivergingTally.HiddenDivergence = 0;
        diverging.Carry(GroupOperationKind.CompareStates);
        cluster.RunUntil(() => !diverging.Leads() && cluster.HasOneLeader);
        cluster.RunUntil(() => diverging.Group()!.SnapshotsInstalled == 1 && diverging.Group()!.Quarantine is null);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_difference_of_states_is_decided_when_the_missing_voter_is_back()
    {
        TestCluster cluster = DivergingCluster.Start(
            3, out TestNode diverging, TestCluster.Raft with { SnapshotThreshold = 20, TrailingLogs = 0 });
        TestNode third = cluster.Nodes.Single(node => node != diverging && !node.Leads());
        TestNode leader = cluster.Leader;
        third.Kill();
        DivergingTally.HiddenDivergence = 1;
        Add(cluster);
        cluster.RunFor(200);
        DivergingTally.HiddenDivergence = 0;
        leader.Carry(GroupOperationKind.CompareStates);
        cluster.RunUntil(() => leader.Group()!.Quarantine is not null && diverging.Group()!.Quarantine is not null);
        Assert.Contains("its state differs", leader.Group()!.Quarantine, StringComparison.Ordinal);
        third.Start();
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group() is { Quarantine: null }));
        Assert.Equal(0, leader.Group()!.SnapshotsInstalled);
        Assert.Equal(1, diverging.Group()!.SnapshotsInstalled);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_difference_of_states_is_decided_after_the_leader_has_lacked_the_memory_for_one_hash()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        DivergingCluster.MakeLeader(cluster, diverging);
        TestNode third = cluster.Nodes.First(node => node != diverging);
        third.Kill();
        DivergingTally.HiddenDivergence = 1;
        Add(cluster);
        cluster.RunFor(200);
        Reset();
        diverging.Carry(GroupOperationKind.CompareStates);
        cluster.RunUntil(() => diverging.Group()!.Quarantine is not null);
        third.Machines = diverging.Machines;
        DivergingTally.FailingHashes = 2; // the third voter's, and the leader's when it repeats the order

        third.Start();

        cluster.RunUntil(() => diverging.Log.Count("can't be hashed") == 1);
        Assert.Equal(1, third.Log.Count("can't be hashed"));
        cluster.RunUntil(() => diverging.Group() is { SnapshotsInstalled: 1, Quarantine: null });
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_machine_that_runs_on_a_worker_is_hashed_at_the_same_index()
    {
        TestCluster cluster = DivergingCluster.Start(3, out _);
        cluster.Held.Hold(name => name.StartsWith("apply", StringComparison.Ordinal));
        TestNode.Order order = cluster.Leader.Administer(AdministrationAction.CompareStates, group: TestCluster.Machine);
        cluster.RunFor(100);
        Assert.Null(order.Outcome);
        TestCall call = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunFor(100);
        Assert.False(call.IsComplete, "no later entry is applied before the state is hashed");
        cluster.Held.Release();
        cluster.RunUntil(() => call.IsComplete && order.Outcome is not null);
        Assert.Equal(AdministrationStatus.Done, order.Outcome!.Status);
    }

    [Fact]
    public void A_hash_that_takes_long_is_ordered_once()
    {
        TestCluster cluster = DivergingCluster.Start(3, out _);
        for (int i = 0; i < 2 * ApplyPace.ProbationCalls; i++)
            Add(cluster);
        cluster.RunFor(100);
        ulong before = cluster.Leader.Inspect().LastIndex;
        cluster.Held.Hold(name => name.StartsWith("apply", StringComparison.Ordinal));

        TestNode.Order order = cluster.Leader.Administer(AdministrationAction.CompareStates, group: TestCluster.Machine, timeoutMs: 60_000);
        cluster.RunFor(100 * TestCluster.Raft.ElectionTimeoutMaxMs);
        cluster.Held.Release();
        cluster.RunUntil(() => order.Outcome is not null);

        Assert.Equal((AdministrationStatus.Done, before + 1), (order.Outcome!.Status, cluster.Leader.Inspect().LastIndex));
    }

    [Fact]
    public void A_learner_in_doubt_that_gets_a_snapshot_behind_the_last_hash_is_compared_again()
    {
        var cluster = TestCluster.Formed(3, raft: TestCluster.Raft with { TrailingLogs = 0 });
        TestNode leader = cluster.Leader;
        TestNode learner = cluster.AddNewcomer();
        learner.Machines = [new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<DivergingTally>())];
        learner.Start();
        cluster.Await(leader.Administer(AdministrationAction.AddMember, learner.Name, asLearner: true));
        cluster.RunUntil(() => cluster.IsSettled);
        DivergingTally.HiddenDivergence = 1;
        Add(cluster);
        cluster.RunFor(200);
        Reset();
        Lose(cluster, FrameKind.Report, from => from != learner.Address);
        leader.Carry(GroupOperationKind.CompareStates);
        cluster.RunUntil(() => learner.Group()!.Quarantine is not null);
        cluster.Network.Isolate(learner.Address, cluster.Nodes.Select(static node => node.Address));
        cluster.Network.Judge = null;
        cluster.RunFor(5_000);
        leader.Carry(GroupOperationKind.CompareStates);
        cluster.RunFor(1_000);
        Add(cluster);
        cluster.Snapshot(leader);

        cluster.Network.Heal();

        cluster.RunUntil(() => learner.Group() is { SnapshotsInstalled: 1, Quarantine: null });
        Assert.Equal(0, learner.Group()!.Activity.Quarantines);
    }

    [Fact]
    public void A_comparison_whose_entry_was_truncated_is_ordered_again_when_its_node_leads_again()
    {
        var cluster = TestCluster.Formed(3, raft: TestCluster.Raft with { CheckQuorum = false });
        TestNode first = cluster.Leader;
        Lose(cluster, FrameKind.Administration, static _ => true);
        cluster.Network.Isolate(first.Address, cluster.Nodes.Select(static node => node.Address));
        for (int i = 0; i < 20; i++)
            first.Command(Tally.Add("a", 1));
        cluster.RunFor(100);
        TestNode.Order order = first.Administer(AdministrationAction.CompareStates, group: TestCluster.Machine, timeoutMs: 15_000);
        cluster.RunUntil(() => cluster.Nodes.Exists(node => node != first && node.Leads()));
        cluster.Network.Heal();
        cluster.RunUntil(() => !first.Leads() && cluster.IsSettled);

        DivergingCluster.MakeLeader(cluster, first);

        cluster.RunUntil(() => order.Outcome is not null);
        Assert.Equal(AdministrationStatus.Done, order.Outcome!.Status);
    }

    private static void Lose(TestCluster cluster, FrameKind kind, Predicate<string> isFrom) =>
        cluster.Network.Judge = (from, _, _, frame) =>
            isFrom(from) && FrameHeader.Open(new(frame.ToArray()), int.MaxValue, out _).Kind == kind ? FrameFate.Lost : FrameFate.Arrives;

    private static void Add(TestCluster cluster)
    {
        TestCall call = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => call.IsComplete);
    }

    private static void Reset() => DivergingTally.Divergence = DivergingTally.HiddenDivergence = DivergingTally.FailingHashes = 0;
}
