using ReplicatedState.Consensus.Tests.Harness;

namespace ReplicatedState.Consensus.Tests;

public sealed class QuarantinedMemberTests
{
    [Fact]
    public void A_node_that_must_not_lead_neither_campaigns_nor_accepts_a_leadership_transfer()
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        cluster[3].Core.AllowLeading(false);
        leader.Core.TransferLeadership(cluster[3].Id);
        leader.Pump();
        cluster.Tick(12);
        Assert.False(cluster[3].IsLeader);
        cluster.Isolate(3);
        cluster[3].Tick(200);
        Assert.Equal(RaftRole.Follower, cluster[3].Status.Role);
        cluster[3].Core.Campaign();
        Assert.Equal(RaftRole.Follower, cluster[3].Status.Role);
        cluster.Heal();
        cluster[3].Core.AllowLeading(true);
        cluster.Tick(5);
        HandOver(cluster, leader, cluster[3]);
    }

    [Fact]
    public void A_node_that_must_not_lead_still_votes_and_acknowledges_entries()
    {
        var cluster = new TestCluster(3);
        cluster[3].Core.AllowLeading(false);
        cluster.Isolate(2);
        TestNode leader = cluster.Elect(1);
        ulong index = leader.Propose("x").FirstIndex;
        cluster.Settle();
        Assert.True(leader.Status.HardState.Commit >= index, "its acknowledgement counts");
        Assert.Contains("x", cluster[3].Applied);
    }

    [Fact]
    public void A_candidate_that_is_forbidden_to_lead_does_not_win()
    {
        var cluster = new TestCluster(3);
        cluster[1].Core.Campaign();
        cluster[1].Pump();
        Assert.NotEqual(RaftRole.Follower, cluster[1].Status.Role);
        cluster[1].Core.AllowLeading(false);
        cluster.Settle();
        Assert.False(cluster[1].IsLeader);
    }

    [Fact]
    public void A_leader_that_is_forbidden_to_lead_can_still_transfer_leadership()
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        leader.Core.AllowLeading(false);
        leader.Core.TransferLeadership(cluster[2].Id);
        leader.Pump();
        cluster.Settle();
        Assert.True(cluster[2].IsLeader);
    }

    [Fact]
    public void Leadership_is_not_transferred_to_a_member_that_lost_entries()
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        leader.Step(new Message
        {
            Kind = MessageKind.HeartbeatResponse,
            From = cluster[3].Id,
            To = leader.Id,
            Term = leader.Status.HardState.Term,
            Reject = true
        });
        leader.Core.TransferLeadership(cluster[3].Id);
        Assert.True(leader.Status.TransferTarget.IsNone);
        Assert.Equal(ProposeOutcome.Accepted, leader.Propose("x").Outcome);
        leader.Core.TransferLeadership(cluster[2].Id);
        Assert.Equal(cluster[2].Id, leader.Status.TransferTarget);
    }

    [Fact]
    public void A_member_counts_again_when_its_original_disk_replaces_the_restored_copy()
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        DurableLog backup = cluster[3].Disk.Clone();
        leader.Propose("x");
        cluster.Settle();
        DurableLog original = cluster[3].Disk.Clone();
        ulong acknowledged = leader.Status.Last.Index;
        cluster[3].Restore(backup);
        cluster.Tick(3);
        Assert.True(leader.Core.ProgressOf(cluster[3].Id)!.Value.HasLostEntries);

        // A response that the member sent before the restore arrives late.
        leader.Step(new Message
        {
            Kind = MessageKind.HeartbeatResponse,
            From = cluster[3].Id,
            To = leader.Id,
            Term = leader.Status.HardState.Term
        });
        Assert.True(leader.Core.ProgressOf(cluster[3].Id)!.Value.HasLostEntries);

        cluster[3].Restore(original);
        cluster.Isolate(2);
        cluster.Tick(3);
        PeerProgress back = leader.Core.ProgressOf(cluster[3].Id)!.Value;
        Assert.Equal((false, acknowledged), (back.HasLostEntries, back.Match));
        leader.Propose("y");
        cluster.Tick(2);
        Assert.Contains("y", cluster[3].Applied);
    }

    [Fact]
    public void Late_heartbeats_and_those_of_earlier_terms_report_no_lost_entries()
    {
        var cluster = new TestCluster(3);
        TestNode first = cluster.Elect(1);
        cluster.Isolate(1);
        for (int i = 0; i < 5; i++)
            first.Propose("only here");
        ulong beyond = first.Status.Last.Index;
        cluster.TakeMessages();
        TestNode second = cluster.ElectAfter(2, ticks: 10);
        // The first leader follows the second one and truncates entries that it had acknowledged only to itself.
        cluster.Heal();
        cluster.Tick(5);
        Assert.True(first.Status.Last.Index < beyond);
        first.Step(new Message
        {
            Kind = MessageKind.Heartbeat,
            From = cluster[3].Id,
            To = first.Id,
            Term = second.Status.HardState.Term - 1,
            Match = beyond
        });
        Assert.All(cluster.Nodes, node => Assert.Empty(node.LostEntries));
        second.Propose("y");
        cluster.Tick(2);
        Assert.Contains("y", first.Applied);
    }

    [Fact]
    public void A_crash_that_loses_unsynced_entries_reports_no_lost_entries()
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        cluster[3].DiskIsSlow = true;
        leader.Propose("x");
        cluster.Settle();
        cluster[3].Crash();
        cluster[3].DiskIsSlow = false;
        cluster.Tick(3);
        Assert.Empty(cluster[3].LostEntries);
        Assert.Contains("x", cluster[3].Applied);
    }

    [Fact]
    public void A_leader_of_a_later_term_does_not_detect_entries_lost_before_it()
    {
        // What is detected is only what the leader in office has itself been told (docs/recovery.md).
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        DurableLog backup = cluster[3].Disk.Clone();
        leader.Propose("x");
        cluster.Settle();
        cluster.Isolate(3);
        cluster[3].Restore(backup);
        HandOver(cluster, leader, cluster[2]);
        cluster.Heal();
        cluster.Tick(5);
        Assert.True(cluster[2].IsLeader);
        Assert.Empty(cluster[3].LostEntries);
        Assert.Contains("x", cluster[3].Applied);
    }

    private static void HandOver(TestCluster cluster, TestNode from, TestNode to)
    {
        from.Core.TransferLeadership(to.Id);
        from.Pump();
        cluster.Settle();
        Assert.True(to.IsLeader);
    }
}
