using ReplicatedState.Consensus.Tests.Harness;

namespace ReplicatedState.Consensus.Tests.Traps;

public sealed class QuarantineTraps(ITestOutputHelper output) : TrapTests(output)
{
    [Fact, Trap("22", "LostEntriesUnnoticed")]
    public void A_member_on_a_restored_older_disk_reports_lost_entries_and_stops_voting_and_appending() => Play(() =>
    {
        TestCluster cluster = Default();
        TestNode leader = cluster.Elect(1);
        DurableLog backup = cluster[3].Disk.Clone();
        leader.Propose("x");
        cluster.Settle();
        ulong acknowledged = leader.Status.Last.Index;
        cluster[3].Restore(backup);
        ulong left = cluster[3].Status.Last.Index;
        cluster.Tick(3);
        Assert.Equal([new LostEntries(Id(1), acknowledged, left)], cluster[3].LostEntries);
        Assert.True(leader.Core.ProgressOf(Id(3))!.Value.HasLostEntries);
        leader.Propose("y");
        cluster.Settle();
        Assert.Equal(left, cluster[3].Status.Last.Index);
        cluster[3].Step(
            VoteRequest(from: 2, to: 3, leader.Status.HardState.Term + 1, leader.Status.Last) with { LeadershipTransfer = true });
        Assert.DoesNotContain(cluster[3].Outbox, IsGrant);
    });

    [Fact, Trap("22", "LostEntriesCounted")]
    public void Entries_that_a_member_acknowledged_and_lost_do_not_count_towards_a_commit() => Play(() =>
    {
        TestCluster cluster = Default();
        TestNode leader = cluster.Elect(1);
        DurableLog backup = cluster[3].Disk.Clone();
        leader.DiskIsSlow = true;
        cluster.Drop = m => m.To == Id(2) && m.Kind == MessageKind.Append;
        ulong index = leader.Propose("x").FirstIndex;
        cluster.Settle();
        Assert.Equal(index, leader.Core.ProgressOf(Id(3))!.Value.Match);
        cluster[3].Restore(backup);
        cluster.Tick(3);
        leader.Sync();
        cluster.Settle();
        Assert.True(leader.Status.HardState.Commit < index, "the leader alone has its entry");
        cluster.Heal();
        cluster.Tick(3);
        Assert.True(leader.Status.HardState.Commit >= index, "two of three have it");
    });

    [Fact, Trap("61", "DivergedLeaderStays")]
    public void A_leader_that_is_forbidden_to_lead_steps_down_even_if_the_transfer_fails() => Play(() =>
    {
        TestCluster cluster = Default();
        TestNode leader = cluster.Elect(1);
        cluster.Drop = m => m.Kind is MessageKind.TimeoutNow;
        leader.Core.AllowLeading(false);
        cluster.Tick(25);
        Assert.False(leader.IsLeader);
        cluster.Heal();
        cluster.Tick(100);
        Assert.False(leader.IsLeader);
        Assert.Contains(cluster.Nodes, node => node.IsLeader);
    });
}
