using ReplicatedState.Consensus.Tests.Harness;

namespace ReplicatedState.Consensus.Tests;

/// <summary>Nodes after a clock stall. Election timeouts are 10 to 20 ticks, so more than 5 missed ticks are a stall.</summary>
public sealed class ClockStallTests
{
    [Fact]
    public void After_a_clock_stall_a_follower_waits_for_two_heartbeats_before_it_campaigns()
    {
        int timeout = TicksUntilCampaign(new TestCluster(3)[2], _ => { });
        for (int waited = 0; waited < timeout; waited++)
        {
            TestNode follower = new TestCluster(3)[2];
            follower.Tick(waited);
            follower.Core.OnClockStall(6);
            Assert.Equal(Math.Max(timeout - waited, 3), TicksUntilCampaign(follower, _ => { }));
        }
    }

    [Fact]
    public void A_follower_that_stalls_after_every_tick_still_campaigns()
    {
        int timeout = TicksUntilCampaign(new TestCluster(3)[2], _ => { });
        Assert.Equal(timeout + 1, TicksUntilCampaign(new TestCluster(3)[2], node => node.Core.OnClockStall(6)));
    }

    [Fact]
    public void A_follower_that_has_heard_its_leader_extends_the_next_wait_too()
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        TestNode follower = cluster[2];
        for (int stall = 0; stall < 2; stall++)
        {
            leader.Tick();
            cluster.Settle();
            follower.Tick(follower.Core.ElectionTimeoutTicks - 1);
            follower.Core.OnClockStall(6);
        }

        Assert.Equal(3, TicksUntilCampaign(follower, _ => { }));
    }

    [Fact]
    public void A_gap_that_is_too_short_for_a_stall_changes_no_timeout()
    {
        int timeout = TicksUntilCampaign(new TestCluster(3)[2], _ => { });
        Assert.Equal(timeout, TicksUntilCampaign(new TestCluster(3)[2], node => node.Core.OnClockStall(5)));
    }

    [Fact]
    public void After_a_clock_stall_a_leader_sends_heartbeats_at_once_and_steps_down_if_no_quorum_responds()
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        leader.Tick(9);
        cluster.Settle();
        leader.Core.OnClockStall(6);
        leader.Pump();
        Assert.Equal(2, leader.Outbox.Count(m => m.Kind == MessageKind.Heartbeat));
        cluster.Isolate(1);
        cluster.Settle();
        leader.Tick(9);
        Assert.True(leader.IsLeader, "the election timeout has not passed");
        leader.Tick(1);
        Assert.False(leader.IsLeader);
    }

    [Fact]
    public void A_leader_that_stalls_again_and_again_still_aborts_a_transfer_to_a_dead_voter()
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        cluster.Isolate(3);
        leader.Core.TransferLeadership(new RaftId(3));

        for (int stall = 0; stall < 5; stall++)
        {
            leader.Core.OnClockStall(6);
            leader.Pump();
            cluster.Tick(4);
        }

        Assert.Equal((true, RaftId.None), (leader.IsLeader, leader.Status.TransferTarget));
    }

    [Fact]
    public void After_a_clock_stall_a_leader_whose_quorum_responds_stays_leader()
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        leader.Core.OnClockStall(1000);
        leader.Pump();
        cluster.Tick(50);
        Assert.True(leader.IsLeader);
        Assert.Equal(2UL, leader.Status.HardState.Term);
    }

    [Theory]
    [InlineData(100, 100, false, 0)] // a tick
    [InlineData(199, 199, false, 0)] // late by less than one
    [InlineData(200, 200, true, 1)]
    [InlineData(1000, 1000, true, 9)] // the process was stopped
    [InlineData(0, 60, true, 0)] // the machine was suspended for more than half a tick
    [InlineData(100, 150, false, 0)]
    [InlineData(100, 5000, true, 49)]
    [InlineData(100, -5000, false, 0)] // the wall clock was set back
    public void A_stall_is_detected_from_the_clock_readings(int ranMs, int passedMs, bool isStall, int missedTicks)
    {
        var watch = new StallWatch(tickMs: 100, new ClockReading(1_000_000, 70));
        Assert.Equal(isStall, watch.IsStall(new ClockReading(1_000_000 + passedMs, 70 + ranMs), out int missed));
        Assert.Equal(missedTicks, missed);
        Assert.False(watch.IsStall(new ClockReading(1_000_000 + passedMs + 50, 70 + ranMs + 50), out _), "each stall is reported once");
    }

    [Fact]
    public void Short_suspensions_add_up()
    {
        var watch = new StallWatch(tickMs: 100, new ClockReading(0, 0));
        Assert.False(watch.IsStall(new ClockReading(80, 50), out _));
        Assert.True(watch.IsStall(new ClockReading(160, 100), out _), "30 ms and another 30");
        Assert.False(watch.IsStall(new ClockReading(240, 150), out _));
    }

    [Theory]
    [InlineData(5000, false)]
    [InlineData(4900, true)]
    public void A_planned_pause_is_no_stall_but_a_suspension_during_it_is(long monotonicMs, bool isStall)
    {
        var watch = new StallWatch(tickMs: 100, new ClockReading(0, 0));
        var now = new ClockReading(WallMs: 5000, monotonicMs);

        watch.SkipTo(now);

        Assert.Equal(isStall, watch.IsStall(now, out _));
    }

    [Fact]
    public void The_reported_silence_of_its_leader_sets_a_followers_election_timer()
    {
        int timeout = TicksUntilCampaign(Follower(), _ => { });
        TestNode follower = Follower();
        follower.Tick(7);

        follower.Core.ReportLeaderSilence(4);

        Assert.Equal(timeout - 4, TicksUntilCampaign(follower, _ => { }));

        static TestNode Follower()
        {
            var cluster = new TestCluster(3);
            cluster.Elect(1);
            return cluster[2];
        }
    }

    private static int TicksUntilCampaign(TestNode node, Action<TestNode> afterEachTick)
    {
        int ticks = 0;
        for (; node.Status.Role == RaftRole.Follower && ticks < 100; ticks++)
        {
            node.Tick();
            afterEachTick(node);
        }

        return ticks;
    }
}
