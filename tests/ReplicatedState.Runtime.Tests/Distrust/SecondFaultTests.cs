using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Administration;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Wire;
using ReplicatedState.Testing;
using static ReplicatedState.Runtime.Tests.Distrust.StandoffSteps;

namespace ReplicatedState.Runtime.Tests.Distrust;

/// <summary>A difference gets its verdict although a replica restarts, loses its state or is reinstalled meanwhile.</summary>
[Collection("diverging")]
public sealed class SecondFaultTests : IDisposable
{
    public void Dispose() => DivergingTally.Divergence = DivergingTally.HiddenDivergence = 0;

    [Fact]
    public void A_reinstall_is_not_older_than_a_snapshot_whose_record_waits_for_the_disk()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        TestNode leader = cluster.Leader;
        DivergingTally.HiddenDivergence = 1;
        Add(cluster, 1);
        DivergingTally.HiddenDivergence = 0;
        cluster.Network.Cut(diverging.Address, leader.Address); // delays the verdict
        leader.Carry(GroupOperationKind.CompareStates);
        cluster.RunFor(20);
        MembershipSteps.Done(cluster, leader.Administer(AdministrationAction.TakeSnapshot, group: TestCluster.Machine));
        leader.Command(Tally.Add("a", 1));
        cluster.RunFor(50);
        diverging.Actors.Hold(static name => name == "storage");
        diverging.Administer(AdministrationAction.TakeSnapshot, group: TestCluster.Machine);
        cluster.RunFor(20);

        cluster.Network.Heal();
        cluster.RunUntil(() => diverging.Group()!.Quarantine is not null);
        cluster.RunFor(2_000);
        diverging.Actors.Release();

        AssertEnds(cluster);
        Assert.Null(diverging.Running!.Status.Failure);
    }

    [Fact]
    public void A_doubt_goes_to_the_operator_if_all_other_voters_need_the_leaders_state()
    {
        TestCluster cluster = DivergingCluster.Start(
            3, out TestNode diverging, TestCluster.Raft with { SnapshotThreshold = 20, TrailingLogs = 0 });
        TestNode leader = cluster.Leader;
        TestNode third = KillThird(cluster, diverging);
        Add(cluster, 40);
        DoubtStates(cluster, diverging);
        string folder = $"/data/snap/{diverging.Group()!.Group}";
        diverging.Kill();
        foreach (string name in diverging.Disk.ListFiles(folder))
            diverging.Disk.FlipBit($"{folder}/{name}", 30, 0);
        diverging.Start();
        cluster.RunFor(5_000);
        Assert.False(NamesNoMajority(leader)); // the third voter may have a state

        third.Start();

        cluster.RunUntil(() => NamesNoMajority(leader));
        cluster.RunFor(100);
        Keep(leader);
        AssertEnds(cluster);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_doubt_goes_to_the_operator_if_the_deciding_voter_is_removed(bool wasReadmissionBegun)
    {
        TestCluster cluster = DivergingCluster.Start(
            3, out TestNode diverging, TestCluster.Raft with { SnapshotThreshold = 20, TrailingLogs = 0 });
        TestNode leader = cluster.Leader;
        TestNode third = KillThird(cluster, diverging);
        Add(cluster, 40);
        DoubtStates(cluster, diverging);
        Assert.Contains("remove it by force", leader.Group()!.Quarantine, StringComparison.Ordinal);
        if (wasReadmissionBegun)
        {
            third.Wipe();
            third.Start();
            TestNode.Order readmission = leader.Administer(AdministrationAction.ReplaceMember, third.Name);
            cluster.RunUntil(() => readmission.Outcome is not null);
            Assert.NotEqual(AdministrationStatus.Done, readmission.Outcome!.Status);
        }

        MembershipSteps.Done(cluster, leader.Administer(AdministrationAction.RemoveMember, third.Name, force: true));

        cluster.RunUntil(() => NamesNoMajority(leader) && NamesNoMajority(diverging));
        cluster.RunFor(100);
        Keep(leader);
        cluster.RunFor(1_000);
        cluster.RunUntil(() => leader.Group() is { Quarantine: null } && diverging.Group() is { Quarantine: null });
    }

    [Fact]
    public void A_voter_that_was_reinstalled_at_the_index_of_a_difference_takes_the_verdict_too()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        TestNode leader = cluster.Leader;
        TestNode third = cluster.Nodes.Single(node => node != diverging && node != leader);
        cluster.Network.Cut(diverging.Address, leader.Address); // the leader doesn't hear its hash yet
        Diverge(cluster);
        var record = new QuarantineRecord(third.Group()!.Group, third.Group()!.Applied, "It diverged.");
        third.Kill();
        new DistrustFiles(third.Disk, "/data/distrust").Keep(record);
        third.Start();
        cluster.RunUntil(() => third.Group()?.SnapshotsInstalled == 1);
        third.Actors.Hold(static name => name.StartsWith("snapshots", StringComparison.Ordinal)); // its release is slow to sync

        cluster.Network.Heal();
        cluster.RunUntil(() => NamesNoMajority(diverging));
        third.Actors.Release();

        cluster.RunUntil(() => cluster.Nodes.All(NamesNoMajority));
    }

    [Fact]
    public void A_replica_that_restarts_before_the_verdict_on_its_state_is_compared_again()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        TestNode leader = cluster.Leader;
        DivergingTally.HiddenDivergence = 1;
        Add(cluster, 1);
        DivergingTally.HiddenDivergence = 0;
        cluster.Network.Judge = static (_, _, _, frame) =>
            FrameHeader.Open(new(frame.ToArray()), int.MaxValue, out _).Kind == FrameKind.Verdict ? FrameFate.Lost : FrameFate.Arrives;
        leader.Carry(GroupOperationKind.CompareStates);
        cluster.RunUntil(() => leader.Group()!.StateComparison is { Differing.Count: 1, Silent.Count: 0 });
        diverging.Carry(GroupOperationKind.Snapshot);
        cluster.RunUntil(() => diverging.Group()!.SnapshotIndex >= leader.Group()!.StateComparison!.Index);
        diverging.Kill();
        cluster.Network.Judge = null;

        diverging.Start();

        cluster.RunUntil(() => diverging.Group()?.SnapshotsInstalled == 1);
        AssertEnds(cluster);
    }
}
