using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Wire;
using ReplicatedState.Testing;
using static ReplicatedState.Runtime.Tests.Administration.MembershipSteps;

namespace ReplicatedState.Runtime.Tests.Administration;

/// <summary>A removal can't be undone, so it begins only if the remaining voters can commit.</summary>
public sealed class RemovalGuardTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_removal_does_not_begin_while_voters_that_it_needs_are_connected_but_frozen(bool thaw)
    {
        TestCluster cluster = TestCluster.Formed(5);
        TestNode leader = cluster.Nodes.Single(static node => node.Leads("system"));
        TestNode[] followers = [.. cluster.Nodes.Where(node => node != leader)];
        Array.ForEach(followers[..2], static node => node.Actors.Hold(static _ => true));
        cluster.RunFor(3 * TestCluster.Raft.ElectionTimeoutMaxMs);

        TestNode.Order removal = followers[3].Administer(AdministrationAction.RemoveMember, followers[2].Name, timeoutMs: 10_000);
        cluster.RunFor(2000);

        Assert.All(leader.Running!.Status.Members, static member => Assert.Equal(MemberStanding.Voter, member.Standing));
        if (thaw)
        {
            followers[0].Actors.Release();
            followers[1].Actors.Release();
            Done(cluster, removal);
            return;
        }

        cluster.RunUntil(() => removal.Outcome is not null);
        Assert.Equal(AdministrationRefusal.QuorumAtRisk, removal.Outcome!.Reason);
    }

    [Fact]
    public void A_leader_without_space_does_not_count_itself_among_the_voters_that_a_removal_leaves()
    {
        TestCluster cluster = TestCluster.Formed(4);
        TestNode leader = cluster.Nodes.Single(static node => node.Leads("system"));
        TestNode[] followers = [.. cluster.Nodes.Where(node => node != leader)];
        followers[0].Kill();
        cluster.RunFor(5_000);
        leader.Space.Free = 1;
        cluster.RunFor(5_000);
        Assert.True(leader.Leads("system"));

        TestNode.Order removal = leader.Administer(AdministrationAction.RemoveMember, followers[1].Name);

        cluster.RunUntil(() => removal.Outcome is not null);
        Assert.Equal(AdministrationRefusal.QuorumAtRisk, removal.Outcome!.Reason);
    }

    [Fact]
    public void A_voter_stays_while_the_others_have_no_quorum_without_it_for_lack_of_space()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode[] followers = [.. cluster.Nodes.Where(static node => !node.Leads())];
        (TestNode full, TestNode healthy) = (followers[0], followers[1]);
        long? free = full.Space.Free;
        full.Space.Free = 1;
        cluster.RunFor(5_000);

        TestNode.Order refused = cluster.Leader.Administer(AdministrationAction.RemoveMember, healthy.Name);
        cluster.RunUntil(() => refused.Outcome is not null);
        Assert.Equal(AdministrationRefusal.QuorumAtRisk, refused.Outcome!.Reason);

        TestNode.Order forced = cluster.Leader.Administer(AdministrationAction.RemoveMember, healthy.Name, force: true, timeoutMs: 60_000);
        cluster.RunFor(3_000);
        healthy.Kill();
        cluster.RunFor(3_000);
        healthy.Start();
        cluster.RunFor(3_000);
        Add(cluster, "a", 1);
        Assert.Null(forced.Outcome);

        full.Space.Free = free;
        Done(cluster, forced);
        Assert.Equal(2, VotersOf(cluster, TestCluster.Machine));
    }

    [Fact]
    public void A_removal_that_would_leave_no_reachable_majority_is_refused_unless_it_is_forced()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode down = cluster.Nodes.First(node => !node.Leads() && !node.Leads(SystemMachine.MachineName));
        down.Kill();
        cluster.RunFor(1_000);
        TestNode other = cluster.Nodes.First(node => node.Running is not null && !node.Leads(SystemMachine.MachineName));
        TestNode.Order order = other.Administer(AdministrationAction.RemoveMember, other.Name);
        cluster.RunUntil(() => order.Outcome is not null);
        Assert.Equal(AdministrationRefusal.QuorumAtRisk, order.Outcome!.Reason);
        Done(cluster, other.Administer(AdministrationAction.RemoveMember, down.Name));
        Assert.Equal(2, VotersOf(cluster, TestCluster.Machine));
    }

    [Fact]
    public void Of_two_removals_at_once_that_together_would_leave_no_reachable_majority_one_is_refused()
    {
        TestCluster cluster = TestCluster.Formed(4);
        TestNode leader = cluster.Nodes.Single(static node => node.Leads(SystemMachine.MachineName));
        Done(cluster, leader.Administer(AdministrationAction.TransferLeadership, leader.Name));
        TestNode[] others = [.. cluster.Nodes.Where(node => node != leader)];
        others[2].Kill();
        cluster.RunFor(1_000);

        TestNode.Order[] orders = [.. others[..2].Select(node => leader.Administer(AdministrationAction.RemoveMember, node.Name))];
        cluster.RunUntil(() => orders.All(static order => order.Outcome is not null));

        Assert.Single(orders, static order => order.Outcome!.Status == AdministrationStatus.Done);
        Assert.Single(orders, static order => order.Outcome!.Reason == AdministrationRefusal.QuorumAtRisk);
        Add(cluster, "a", 1);
    }

    [Fact]
    public void A_removal_whose_entry_was_lost_is_checked_again_after_another_leader_has_removed_a_voter()
    {
        TestCluster cluster = TestCluster.Formed(4);
        TestNode first = cluster.Nodes.Single(static node => node.Leads(SystemMachine.MachineName));
        Done(cluster, first.Administer(AdministrationAction.TransferLeadership, first.Name));
        TestNode[] others = [.. cluster.Nodes.Where(node => node != first)];
        (TestNode next, TestNode removed, TestNode down) = (others[0], others[1], others[2]);
        down.Kill();
        cluster.RunFor(1_000);

        TestNode.Order dropped = RemoveDuringTransfer(cluster, first, next);
        Done(cluster, next.Administer(AdministrationAction.RemoveMember, removed.Name));
        Done(cluster, next.Administer(AdministrationAction.TransferLeadership, first.Name, group: SystemMachine.MachineName));
        cluster.RunUntil(() => dropped.Outcome is not null);

        Assert.Equal(3, VotersOf(cluster, TestCluster.Machine));
        Add(cluster, "a", 1);
    }

    [Fact]
    public void A_removal_whose_entry_was_lost_is_checked_again_if_a_voter_has_died_under_another_leader()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode first = cluster.Nodes.Single(static node => node.Leads(SystemMachine.MachineName));
        Done(cluster, first.Administer(AdministrationAction.TransferLeadership, first.Name));
        TestNode[] others = [.. cluster.Nodes.Where(node => node != first)];
        (TestNode next, TestNode down) = (others[0], others[1]);
        TestNode.Order dropped = RemoveDuringTransfer(cluster, first, next);

        down.Kill();
        cluster.RunFor(1_000);
        Done(cluster, next.Administer(AdministrationAction.TransferLeadership, first.Name, group: SystemMachine.MachineName));
        cluster.RunUntil(() => dropped.Outcome is not null, withinMs: 60_000);

        Assert.Equal(MemberStanding.Voter, first.Running!.RunningParts.View.State.MemberNamed(next.Name)!.Standing);
        Add(cluster, "a", 1);
    }

    /// <summary>The transfer drops the entry, and the order doesn't reach the next leader.</summary>
    private static TestNode.Order RemoveDuringTransfer(TestCluster cluster, TestNode first, TestNode next)
    {
        cluster.Network.Judge = static (_, _, _, frame) =>
            FrameHeader.Open(new(frame.ToArray()), int.MaxValue, out _).Kind == FrameKind.Administration
                ? FrameFate.Lost
                : FrameFate.Arrives;
        first.Running!.Carry(new UnattendedOperation
        {
            Kind = GroupOperationKind.TransferLeadership,
            Machine = SystemMachine.MachineName,
            Target = next.Name,
        });
        TestNode.Order dropped = first.Administer(AdministrationAction.RemoveMember, next.Name);
        cluster.RunUntil(() => next.Leads(SystemMachine.MachineName));
        return dropped;
    }
}
