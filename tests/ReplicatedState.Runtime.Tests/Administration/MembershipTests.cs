using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using static ReplicatedState.Runtime.Tests.Administration.MembershipSteps;

namespace ReplicatedState.Runtime.Tests.Administration;

public sealed class MembershipTests
{
    [Fact]
    public void A_removed_member_leaves_every_group_and_is_told_of_its_removal()
    {
        TestCluster cluster = TestCluster.Formed(4);
        TestNode removed = cluster.Nodes.First(node => !node.Leads() && !node.Leads(SystemMachine.MachineName));
        Done(cluster, cluster.Leader.Administer(AdministrationAction.RemoveMember, removed.Name));
        Assert.Equal(3, VotersOf(cluster, TestCluster.Machine));
        cluster.RunUntil(() => cluster.Leader.Running!.Status.Members.All(member => member.Name != removed.Name));

        ulong term = cluster.Leader.Group()!.Term;
        cluster.RunFor(5_000);
        Assert.Contains("was removed from the cluster", removed.Running!.Status.WaitReason, StringComparison.Ordinal);
        Assert.Equal(term, cluster.Leader.Group()!.Term);
        Add(cluster, "a", 1);
        removed.Kill();
        cluster.AssertReplicasBecomeEqual();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_removed_member_refuses_local_queries_so_that_clients_go_elsewhere(bool isAway)
    {
        // After a restart without a leader, the node finds its machine only in a snapshot of the cluster's records.
        TestCluster cluster = TestCluster.Formed(4, raft: TestCluster.Raft with { SnapshotThreshold = 1 });
        cluster.RunFor(5_000);
        TestNode removed = cluster.Nodes.First(node => !node.Leads() && !node.Leads(SystemMachine.MachineName));
        Assert.Equal(ReplyStatus.Ok, removed.Query(Tally.TotalOf("a"), ReadConsistency.Local).Status);

        if (isAway)
            removed.Kill();
        Done(cluster, cluster.Leader.Administer(AdministrationAction.RemoveMember, removed.Name));
        cluster.RunFor(5_000);
        if (isAway)
            removed.Start();
        cluster.RunUntil(() => removed.Running!.Status.WaitReason?.Contains("was removed", StringComparison.Ordinal) == true);
        cluster.RunUntil(() => removed.Group() is not null);

        TestCall refused = removed.Query(Tally.TotalOf("a"), ReadConsistency.Local);
        Assert.Equal(ReplyStatus.NoLeader, refused.Status);
        Assert.Contains("isn't a member", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Two_members_that_were_removed_while_away_refuse_queries_although_they_reach_each_other()
    {
        TestCluster cluster = TestCluster.Formed(5, raft: TestCluster.Raft with { SnapshotThreshold = 1 });
        cluster.RunFor(5_000);
        List<TestNode> away = [.. cluster.Nodes.Where(node => !node.Leads() && !node.Leads(SystemMachine.MachineName)).Take(2)];
        away.ForEach(static node => node.Kill());
        away.ForEach(node => Done(cluster, cluster.Leader.Administer(AdministrationAction.RemoveMember, node.Name)));
        cluster.RunFor(5_000);

        away.ForEach(static node => node.Start());
        cluster.RunFor(5_000);

        Assert.All(away, static node => Assert.Contains("was removed", node.Running!.Status.WaitReason, StringComparison.Ordinal));
        Assert.All(away, static node => Assert.Equal(ReplyStatus.NoLeader, node.Query(Tally.TotalOf("a"), ReadConsistency.Local).Status));
    }

    [Theory]
    [InlineData(AdministrationAction.RemoveMember, 1)]
    [InlineData(AdministrationAction.ReplaceMember, 2)]
    public void A_removal_that_waits_for_a_lost_voter_ends_when_that_one_is_removed_or_readmitted(AdministrationAction action, int voters)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode[] followers = [.. cluster.Nodes.Where(static node => !node.Leads())];
        (TestNode lost, TestNode healthy) = (followers[0], followers[1]);
        lost.Kill();
        cluster.RunFor(3_000);
        TestNode.Order forced = cluster.Leader.Administer(AdministrationAction.RemoveMember, healthy.Name, force: true, timeoutMs: 60_000);
        cluster.RunFor(3_000);
        TestNode.Order other = cluster.Leader.Administer(AdministrationAction.AddMember, "n9", timeoutMs: 1_000);
        cluster.RunUntil(() => other.Outcome is not null);
        Assert.Contains($"'{healthy.Name}' is leaving.", other.Outcome!.Message, StringComparison.Ordinal);
        Assert.Contains($"'{lost.Name}' doesn't answer.", other.Outcome.Message, StringComparison.Ordinal);
        if (action == AdministrationAction.ReplaceMember)
        {
            lost.Wipe();
            lost.Start();
        }

        Done(cluster, cluster.Leader.Administer(action, lost.Name));

        Done(cluster, forced);
        Assert.Equal(voters, VotersOf(cluster, TestCluster.Machine));
        Add(cluster, "a", 1);
    }

    [Fact]
    public void Leadership_is_not_handed_to_a_member_that_does_not_answer()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode away = cluster.Nodes.First(static node => !node.Leads());
        away.Kill();
        cluster.RunFor(5_000);
        TestNode.Order order = cluster.Leader.Administer(AdministrationAction.TransferLeadership, away.Name, group: TestCluster.Machine);
        cluster.RunUntil(() => order.Outcome is not null);
        Assert.Equal($"'{away.Name}' can't take over: it doesn't answer.", order.Outcome!.Message);
    }

    [Fact]
    public void A_leader_transfers_leadership_before_it_is_removed()
    {
        TestCluster cluster = TestCluster.Formed(3);
        Done(cluster, cluster.Nodes[0].Administer(AdministrationAction.TransferLeadership, "n1"));
        Done(cluster, cluster.Nodes[0].Administer(AdministrationAction.TransferLeadership, "n1", group: SystemMachine.MachineName));
        Add(cluster, "a", 1);
        Done(cluster, cluster.Nodes[0].Administer(AdministrationAction.RemoveMember, "n1"));
        cluster.Nodes[0].Kill();
        cluster.RunUntil(() => cluster.IsSettled);
        Assert.Equal(2, VotersOf(cluster, TestCluster.Machine));
        Assert.Equal(2, VotersOf(cluster, SystemMachine.MachineName));
        Add(cluster, "a", 1);
    }

    [Fact]
    public void A_response_to_a_request_from_before_a_restart_is_not_taken_for_one_to_a_later_request()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode asked = cluster.Nodes.First(node => !node.Leads(SystemMachine.MachineName));
        asked.Administer(AdministrationAction.AddMember, "ghost", timeoutMs: 3_000);
        cluster.RunFor(300);
        asked.Kill();
        asked.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        TestNode.Order order = asked.Administer(AdministrationAction.AddMember, "phantom", timeoutMs: 8_000);
        cluster.RunFor(5_000);
        Assert.Null(order.Outcome);
        cluster.RunUntil(() => order.Outcome is not null);
        Assert.DoesNotContain("ghost", order.Outcome!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_removal_whose_response_was_lost_is_reported_as_done_and_not_as_refused()
    {
        TestCluster cluster = TestCluster.Formed(4);
        TestNode leader = cluster.Nodes.Single(node => node.Leads(SystemMachine.MachineName));
        TestNode removed = cluster.Nodes.First(node => node != leader && !node.Leads());
        TestNode asked = cluster.Nodes.First(node => node != leader && node != removed);
        TestNode.Order order = asked.Administer(AdministrationAction.RemoveMember, removed.Name);
        cluster.RunUntil(() => VotersIn(leader) == 3);
        cluster.Network.Cut(leader.Address, asked.Address);
        cluster.RunUntil(() => leader.Running!.Status.Members.All(member => member.Name != removed.Name));
        cluster.RunFor(100);
        Assert.Null(order.Outcome);
        cluster.Network.Heal();
        Done(cluster, order);

        static int VotersIn(TestNode node) => node.Group(SystemMachine.MachineName)!.CommittedConfiguration.Voters.Length;
    }

    [Fact]
    public void Impossible_requests_are_refused_with_a_reason_and_change_nothing()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        TestNode follower = cluster.Nodes.First(node => !node.Leads() && !node.Leads(SystemMachine.MachineName));
        Refused(AdministrationRefusal.MemberExists, leader.Administer(AdministrationAction.AddMember, follower.Name));
        Refused(AdministrationRefusal.UnknownMember, leader.Administer(AdministrationAction.RemoveMember, "nobody"));
        Refused(AdministrationRefusal.UnknownMember, leader.Administer(AdministrationAction.PromoteMember, "nobody"));
        Refused(AdministrationRefusal.UnknownMember, leader.Administer(AdministrationAction.TransferLeadership, "nobody"));
        Refused(
            AdministrationRefusal.UnknownGroup,
            leader.Administer(AdministrationAction.TransferLeadership, follower.Name, group: "nothing"));
        Refused(AdministrationRefusal.NodeNotSeen, leader.Administer(AdministrationAction.AddMember, "n9", timeoutMs: 1_000));
        Refused(AdministrationRefusal.NodeNotSeen, leader.Administer(AdministrationAction.ReplaceMember, follower.Name, timeoutMs: 1_000));
        Assert.Equal(3, VotersOf(cluster, TestCluster.Machine));

        void Refused(AdministrationRefusal reason, TestNode.Order order)
        {
            cluster.RunUntil(() => order.Outcome is not null);
            Assert.Equal((AdministrationStatus.Refused, reason), (order.Outcome!.Status, order.Outcome.Reason));
            Assert.NotEmpty(order.Outcome.Message);
        }
    }

    [Fact]
    public void A_membership_change_that_a_crashed_leader_began_is_finished_by_the_next_one()
    {
        TestCluster cluster = TestCluster.Formed(5);
        Done(cluster, cluster.Nodes[0].Administer(AdministrationAction.TransferLeadership, "n1"));
        Done(cluster, cluster.Nodes[0].Administer(AdministrationAction.TransferLeadership, "n1", group: SystemMachine.MachineName));
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Start();
        TestNode asked = cluster.Nodes[1];
        TestNode.Order order = asked.Administer(AdministrationAction.AddMember, newcomer.Name);
        cluster.RunUntil(() => asked.Running!.Status.Members.Any(member => member.Name == newcomer.Name));
        cluster.Nodes[0].Kill();
        Done(cluster, order);
        cluster.RunUntil(() => cluster.IsSettled);
        Assert.Equal(6, VotersOf(cluster, TestCluster.Machine));
        cluster.Nodes[0].Start();
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void Concurrent_membership_changes_are_made_one_after_the_other()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode[] newcomers = [cluster.AddNewcomer(), cluster.AddNewcomer()];
        foreach (TestNode newcomer in newcomers)
            newcomer.Start();
        TestNode.Order[] orders =
            [.. newcomers.Select((newcomer, i) => cluster.Nodes[i].Administer(AdministrationAction.AddMember, newcomer.Name))];
        foreach (TestNode.Order order in orders)
            Done(cluster, order);
        Assert.Equal(5, VotersOf(cluster, TestCluster.Machine));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_leadership_transfer_is_reported_as_done_when_the_target_leads()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode target = cluster.Nodes.First(node => !node.Leads());
        TestNode asked = cluster.Nodes.First(node => !node.Leads() && node != target);
        Done(cluster, asked.Administer(AdministrationAction.TransferLeadership, target.Name));
        Assert.True(target.Leads());
        Done(cluster, target.Administer(AdministrationAction.TransferLeadership));
        Assert.False(target.Leads());

        TestCluster alone = TestCluster.Formed(1);
        TestNode.Order order = alone.Leader.Administer(AdministrationAction.TransferLeadership);
        alone.RunUntil(() => order.Outcome is not null);
        Assert.Equal(AdministrationRefusal.NoEligibleVoter, order.Outcome!.Reason);
    }

    [Fact]
    public void A_requested_snapshot_is_reported_as_done_when_it_exists()
    {
        TestCluster cluster = TestCluster.Formed(3);
        Add(cluster, "a", 5);
        TestNode follower = cluster.Nodes.First(node => !node.Leads());
        cluster.AssertReplicasBecomeEqual();
        TestNode.Order order = follower.Administer(AdministrationAction.TakeSnapshot);
        Done(cluster, order);
        Assert.Equal(follower.Group()!.SnapshotIndex, order.Outcome!.Index);
        Assert.True(order.Outcome.Index > 0, "the snapshot has an index");
    }

    [Fact]
    public void Every_pending_request_ends_when_its_node_stops()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode asked = cluster.Nodes.First(node => !node.Leads(SystemMachine.MachineName));
        TestNode.Order[] orders = [.. Enumerable.Range(0, 5).Select(_ => asked.Administer(AdministrationAction.AddMember, "n9"))];
        cluster.RunFor(100);
        TestNode.Order notBegun = asked.Administer(AdministrationAction.AddMember, "n9");
        asked.Kill();
        Assert.All(orders, order => Assert.Equal((AdministrationStatus.OutcomeUnknown, 1), (order.Outcome!.Status, order.Completions)));
        Assert.Equal((AdministrationStatus.NodeStopped, 1), (notBegun.Outcome!.Status, notBegun.Completions));
    }

    [Fact]
    public void A_stepdown_whose_first_message_is_lost_still_changes_the_leader()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        TestNode asked = cluster.Nodes.First(node => node != leader);
        cluster.Network.Cut(asked.Address, leader.Address);
        TestNode.Order order = asked.Administer(AdministrationAction.TransferLeadership, group: TestCluster.Machine);
        cluster.RunFor(100);
        cluster.Network.Heal();

        Done(cluster, order);

        Assert.False(leader.Leads());
    }
}
