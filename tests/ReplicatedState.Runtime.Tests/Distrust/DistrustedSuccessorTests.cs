using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Administration;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Distrust;

/// <summary>The leader is to hand over while one of two other voters stays in quarantine, and so can't take over.</summary>
[Collection("diverging")]
public sealed class DistrustedSuccessorTests : IDisposable
{
    private readonly TestCluster _cluster;
    private readonly TestNode _leader;
    private readonly TestNode _healthy;

    public DistrustedSuccessorTests()
    {
        _cluster = DivergingCluster.Start(3, out TestNode diverging, DivergingCluster.Raft with { ReinstallQuarantined = false });
        _leader = _cluster.Leader;
        _healthy = _cluster.Nodes.Single(node => node != _leader && node != diverging);
        DivergingTally.Divergence = 1;
        MembershipSteps.Add(_cluster, "a", 1);
        _cluster.RunUntil(() => diverging.Group()!.Quarantine is not null);
        _cluster.RunFor(1000);
    }

    public void Dispose() => DivergingTally.Divergence = 0;

    [Fact]
    public void A_leader_that_is_removed_hands_over_to_the_drained_voter()
    {
        new ClusterAdmin(_healthy.Running!).SetDrained(true);
        _cluster.RunFor(1000);

        MembershipSteps.Done(_cluster, _leader.Administer(AdministrationAction.RemoveMember, _leader.Name));

        Assert.True(_healthy.Leads());
    }

    [Fact]
    public void A_removal_that_finds_no_successor_seldom_pauses_writes()
    {
        _healthy.Kill();
        _cluster.RunFor(1000);
        _leader.Administer(AdministrationAction.RemoveMember, _leader.Name, force: true, timeoutMs: 60_000);
        int paused = 0;

        for (int sample = 0; sample < 2000; sample++)
        {
            _cluster.RunFor(10);
            paused += _leader.Running!.RunningParts.Groups.Find(TestCluster.Machine)!.Parts.Core.Status.TransferTarget.IsNone ? 0 : 1;
        }

        Assert.InRange(paused, 1, 100);
    }

    [Fact]
    public void A_stepdown_without_a_trusted_successor_is_refused()
    {
        _healthy.Kill();
        _cluster.RunFor(1000);

        TestNode.Order order = _leader.Administer(AdministrationAction.TransferLeadership, group: TestCluster.Machine);
        _cluster.RunUntil(() => order.Outcome is not null);

        Assert.Contains("halted or in quarantine", order.Outcome!.Message, StringComparison.Ordinal);
    }
}
