using ReplicatedState.Consensus.Tests.Harness;

namespace ReplicatedState.Consensus.Tests.Traps;

public sealed class TransferTraps(ITestOutputHelper output) : TrapTests(output)
{
    [Fact, Trap("50", "TransferToLaggard")]
    public void A_transfer_target_that_is_behind_gets_no_TimeoutNow() => Play(() =>
    {
        TestCluster cluster = Default();
        TestNode leader = cluster.Elect(1);
        cluster.Drop = m => m.To == Id(3) && m.Kind == MessageKind.Append;
        leader.Propose("x");
        cluster.Settle();
        leader.Core.TransferLeadership(Id(3));
        leader.Pump();
        Assert.DoesNotContain(leader.Outbox, m => m.Kind == MessageKind.TimeoutNow);
    });

    [Fact, Trap("50", "ProposalDuringTransfer")]
    public void No_proposal_is_accepted_during_a_leadership_transfer() => Play(() =>
    {
        TestCluster cluster = Default();
        TestNode leader = cluster.Elect(1);
        cluster.Drop = m => m.Kind == MessageKind.TimeoutNow;
        leader.Core.TransferLeadership(Id(2));
        Assert.Equal(BusyReason.LeadershipTransfer, leader.Propose("x").Reason);
    });
}
