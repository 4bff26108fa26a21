using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class LogTimeTests
{
    private static readonly long TtlMs = SessionLimits.Default.TtlMs;

    [Fact]
    public void An_idle_cluster_without_sessions_writes_no_entry()
    {
        TestCluster cluster = TestCluster.Formed(3);
        ulong[] before = LastIndexes(cluster);
        cluster.RunFor(3 * TtlMs);
        Assert.Equal(before, LastIndexes(cluster));
    }

    [Fact]
    public void An_unused_session_is_ended_by_a_single_entry()
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(2 * TtlMs); // later than the renewal by the new term
        TestCall open = cluster.Leader.OpenSession();
        cluster.RunUntil(() => open.IsComplete);
        cluster.RunFor(TtlMs - 1000);
        Assert.All(cluster.Nodes, node => Assert.Equal(open.Index, node.Group()!.LastIndex));
        cluster.RunFor(2000);
        Assert.All(cluster.Nodes, node => Assert.Equal(open.Index + 1, node.Group()!.LastIndex));
        cluster.RunFor(3 * TtlMs);
        Assert.All(cluster.Nodes, node => Assert.Equal(open.Index + 1, node.Group()!.Applied));
        TestCall late = cluster.Leader.Command(Tally.Add("a", 1), session: open.Index, sequence: 1);
        cluster.RunUntil(() => late.IsComplete);
        Assert.Equal(ReplyStatus.SessionExpired, late.Status);
    }

    [Fact]
    public void Many_sessions_that_expire_together_are_ended_by_one_entry()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestCall[] opens = [.. Enumerable.Range(0, 100).Select(_ => cluster.Leader.OpenSession())];
        cluster.RunUntil(() => opens.All(open => open.IsComplete));
        cluster.RunFor(2 * TtlMs);
        Assert.Equal(opens.Max(open => open.Index) + 1, cluster.Leader.Group()!.LastIndex);
    }

    [Fact]
    public void During_writes_an_expired_session_needs_no_entry_of_its_own()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestCall open = cluster.Leader.OpenSession();
        cluster.RunUntil(() => open.IsComplete);
        cluster.RunFor(TtlMs - 1000);
        const int Writes = 1000;
        for (int i = 0; i < Writes; i++)
        {
            TestCall write = cluster.Leader.Command(Tally.Add("a", 1));
            cluster.RunUntil(() => write.IsComplete);
            cluster.RunFor(2);
        }

        Assert.InRange(cluster.Leader.Inspect().LastIndex, open.Index + Writes, open.Index + Writes + 1);
        TestCall late = cluster.Leader.Command(Tally.Add("a", 1), session: open.Index, sequence: 1);
        cluster.RunUntil(() => late.IsComplete);
        Assert.Equal(ReplyStatus.SessionExpired, late.Status);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(3000, true)]
    [InlineData(-3000, true)]
    public void Slow_answers_raise_no_alarm_about_clocks_and_hide_no_wrong_one(long skewMs, bool isAlarmed)
    {
        TestCluster cluster = TestCluster.Formed(
            3, raft: TestCluster.Raft with { ElectionTimeoutMinMs = 3000, ElectionTimeoutMaxMs = 4000 });
        TestNode leader = cluster.Leader;
        cluster.Nodes.First(node => node != leader).WallSkewMs = skewMs;
        cluster.Network.DelayUsMin = cluster.Network.DelayUsMax = 700_000;

        cluster.RunFor(15_000);

        Assert.Equal((true, isAlarmed), (leader.Leads(), leader.Group()!.ClockAlarm is not null));
    }

    [Fact]
    public void Time_without_a_leader_does_not_count_towards_the_expiry_of_sessions()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestCall open = cluster.Leader.OpenSession();
        cluster.RunUntil(() => open.IsComplete);
        foreach (TestNode node in cluster.Nodes)
            node.Kill();
        cluster.RunFor(5 * TtlMs);
        foreach (TestNode node in cluster.Nodes)
            node.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        cluster.RunFor(TtlMs - 10_000);
        TestCall call = cluster.Leader.Command(Tally.Add("a", 1), session: open.Index, sequence: 1);
        cluster.RunUntil(() => call.IsComplete);
        Assert.Equal(ReplyStatus.Ok, call.Status);
    }

    [Theory]
    [InlineData(1, 1000, 1)]
    [InlineData(3, 10_000, 1)]
    [InlineData(3, 120_000, 4)]
    public void After_all_clocks_were_set_back_a_timer_of_an_idle_group_takes_twice_its_delay_and_one_entry_a_minute(
        int nodes, int delayMs, uint entries)
    {
        TestCluster cluster = TestCluster.Formed(nodes);
        foreach (TestNode node in cluster.Nodes)
            node.WallSkewMs = -3_600_000;
        cluster.RunFor(1000);
        TestCall set = cluster.Leader.Command(Tally.Schedule(delayMs, Tally.Add("a", 1)));
        cluster.RunUntil(() => set.IsComplete);

        cluster.RunFor(delayMs);
        Assert.Equal(1, cluster.Leader.Group()!.Timers);
        cluster.RunFor(delayMs + 1000);

        Assert.Equal((0, set.Index + entries), (cluster.Leader.Group()!.Timers, cluster.Leader.Group()!.LastIndex));
    }

    [Fact]
    public void After_all_clocks_were_set_back_a_timer_of_an_idle_group_keeps_its_wait_through_changes_of_the_leader()
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.Nodes.ForEach(static node => node.WallSkewMs = -86_400_000);
        TestCall set = cluster.Leader.Command(Tally.Schedule(120_000, Tally.Add("a", 1)));
        cluster.RunUntil(() => set.IsComplete);

        for (int term = 0; term < 2; term++)
        {
            cluster.RunFor(100_000);
            Assert.Equal(1, cluster.Leader.Group()!.Timers);
            cluster.RunFor(50_000);
            TestNode leader = cluster.Leader;
            leader.Kill();
            leader.Start();
            cluster.RunUntil(() => cluster.IsSettled);
        }

        Assert.Equal(0, cluster.Leader.Group()!.Timers);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(-86_400_000, false)]
    public void An_idle_group_records_no_time_if_its_clocks_are_right_or_it_has_no_timer(long skewMs, bool hasTimer)
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.Nodes.ForEach(node => node.WallSkewMs = skewMs);
        TestCall last = cluster.Leader.Command(hasTimer ? Tally.Schedule(3_600_000, Tally.Add("a", 1)) : Tally.Add("a", 1));

        cluster.RunFor(300_000);

        Assert.Equal(last.Index, cluster.Leader.Group()!.LastIndex);
    }

    [Fact]
    public void Log_time_that_is_far_ahead_of_all_clocks_is_reported_once_until_they_have_caught_up()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        cluster.Nodes.ForEach(static node => node.WallSkewMs = -100_000);
        cluster.RunUntil(() => leader.Group()!.ClockAlarm is not null);
        Assert.Matches(@"log time is 00:01:\d\d ahead of the voters' median", leader.Group()!.ClockAlarm);

        // Each write raises the lead again.
        for (int write = 0; write < 19; write++)
        {
            cluster.RunFor(10_000);
            leader.Command(Tally.Add("a", 1));
            Assert.Equal(1, leader.Log.Count("(tally): log time is"));
        }

        cluster.RunFor(20_000);
        Assert.Null(leader.Group()!.ClockAlarm);
        Assert.Equal(1, leader.Log.Count("(tally): the clocks have caught up"));
    }

    [Theory]
    [InlineData(30_000, 10_000)]
    [InlineData(3_600_000, 200)]
    public void A_small_or_brief_lead_of_log_time_is_not_reported(long leadMs, int lastsMs)
    {
        TestCluster cluster = TestCluster.Formed(1);
        cluster.Leader.WallSkewMs = -leadMs;
        cluster.RunFor(lastsMs);
        cluster.Leader.WallSkewMs = 0;
        cluster.RunFor(10_000);

        Assert.Equal(0, cluster.Leader.Log.Count("log time"));
    }

    [Fact]
    public void A_wrong_clock_is_logged_once_by_the_leader_and_so_is_its_correction()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode wrong = cluster.Nodes.First(node => !node.Leads());
        wrong.WallSkewMs = 2_000;
        TestNode leader = cluster.Leader;
        cluster.RunUntil(() => leader.Group()!.ClockAlarm is not null);
        Assert.Contains($"that of {wrong.Name} is 2000 ms ahead", Rounded(leader.Group()!.ClockAlarm!), StringComparison.Ordinal);
        cluster.RunFor(10_000);
        Assert.Equal(1, leader.Log.Count($"Group {leader.Group()!.Group} (tally): wall clocks are further"));
        Assert.All(cluster.Nodes.Where(node => node != leader), node => Assert.Null(node.Group()!.ClockAlarm));
        wrong.WallSkewMs = -100;
        cluster.RunUntil(() => leader.Group()!.ClockAlarm is null);
        Assert.Equal(1, leader.Log.Count("(tally): the clocks of all voters agree again"));
    }

    [Fact]
    public void A_leader_whose_own_clock_is_wrong_logs_it_and_uses_the_clocks_of_the_others()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        leader.WallSkewMs = 3_600_000;
        cluster.RunUntil(() => leader.Group()!.ClockAlarm is not null);
        Assert.Contains($"that of {leader.Name} is", leader.Group()!.ClockAlarm!, StringComparison.Ordinal);
        TestCall write = leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => write.IsComplete);
        Assert.InRange(leader.Inspect().LogTimeMs, cluster.Clock.WallMs - 1000, cluster.Clock.WallMs);
    }

    [Fact]
    public void A_short_pause_of_a_clock_is_not_logged()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode wrong = cluster.Nodes.First(node => !node.Leads());
        for (int i = 0; i < 5; i++)
        {
            wrong.WallSkewMs = 2_000;
            cluster.RunFor(TestCluster.Raft.ElectionTimeoutMaxMs / 2);
            wrong.WallSkewMs = 0;
            cluster.RunFor(TestCluster.Raft.ElectionTimeoutMaxMs / 2);
        }

        Assert.Equal(0, cluster.Leader.Log.Count("wall clocks are further"));
    }

    [Fact]
    public void A_voter_whose_last_report_was_late_raises_no_alarm_while_it_is_silent()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        TestNode paused = cluster.Nodes.First(node => node != leader);
        paused.WallSkewMs = -2_000; // the leader can't tell this from a report that took two seconds
        cluster.RunFor(2 * TestCluster.Raft.HeartbeatIntervalMs);

        cluster.Network.Cut(paused.Address, leader.Address);
        cluster.RunFor(5 * TestCluster.Raft.ElectionTimeoutMaxMs);

        Assert.Equal(0, leader.Log.Count("wall clocks are further"));
    }

    [Fact]
    public void Late_reports_of_silent_voters_raise_no_alarm_about_the_leaders_clock()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: TestCluster.Raft with { CheckQuorum = false });
        TestNode leader = cluster.Leader;
        List<TestNode> followers = cluster.Nodes.FindAll(node => node != leader);
        followers.ForEach(follower => follower.WallSkewMs = -2_000);
        cluster.RunFor(2 * TestCluster.Raft.HeartbeatIntervalMs);

        followers.ForEach(follower => cluster.Network.Cut(follower.Address, leader.Address));
        cluster.RunFor(5 * TestCluster.Raft.ElectionTimeoutMaxMs);

        Assert.True(leader.Leads());
        Assert.Equal(0, leader.Log.Count("wall clocks are further"));
    }

    [Theory]
    [InlineData(-2_000)]
    [InlineData(2_000)]
    public void A_wrong_clock_raises_the_alarm_while_another_voter_is_down(int skewMs)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        List<TestNode> followers = cluster.Nodes.FindAll(node => node != leader);
        followers[0].WallSkewMs = Math.Sign(skewMs) * 100; // its last report stays the median
        cluster.RunFor(2 * TestCluster.Raft.HeartbeatIntervalMs);
        followers[0].Kill();

        followers[1].WallSkewMs = skewMs;

        cluster.RunUntil(() => leader.Group()!.ClockAlarm?.Contains(followers[1].Name, StringComparison.Ordinal) == true);
    }

    private static ulong[] LastIndexes(TestCluster cluster) =>
        [.. cluster.Nodes.SelectMany(node => node.Running!.Status.Groups).OrderBy(group => group.Group).Select(group => group.LastIndex)];

    /// <summary>Rounds the offset, because a clock's report reaches the leader a little late.</summary>
    private static string Rounded(string sentence) =>
        System.Text.RegularExpressions.Regex.Replace(sentence, @"\b(1999|1998)\b", "2000");
}
