using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

// A quick machine gets a call that is new or slow. On the shard, it would hold up the heartbeats.
public sealed partial class SlowMachineTests
{
    private const string HeldShard = "on the thread that sends heartbeats";

    [Theory]
    [InlineData(null)]
    [InlineData(ConsistencyLevel.Linearizable)]
    [InlineData(ConsistencyLevel.BoundedStaleness)]
    public void Only_the_first_call_of_a_quick_command_or_query_runs_on_a_worker(ConsistencyLevel? level)
    {
        TestCluster cluster = QuickCluster();
        TestCall Speak() => level is null ? cluster.Leader.Command(Tally.Speak()) : cluster.Leader.Query(Tally.Speak(), Of(level.Value));

        Assert.Equal([true, false, false], Enumerable.Range(0, 3).Select(_ => RunsOnWorker(cluster, Speak)));
    }

    [Fact]
    public void A_rare_slow_query_runs_on_a_worker_until_it_was_quick_once_for_each_millisecond_and_others_stay_on_the_shard()
    {
        TestCluster cluster = QuickCluster();
        TestCall Report() => cluster.Leader.Query(Tally.Speak());
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "report" ? 5000 : 0));
        for (int round = 0; round < 2; round++)
        {
            Assert.True(RunsOnWorker(cluster, Report));
            CalmDown(cluster);
            Assert.False(RunsOnWorker(cluster, () => cluster.Leader.Query(Tally.TotalOf("a"))));
        }

        HookedTally.Hook = null;
        Assert.Equal([true, true, true, true, true, false], Enumerable.Range(0, 6).Select(_ => RunsOnWorker(cluster, Report)));
    }

    [Theory]
    [InlineData(ConsistencyLevel.Local)]
    [InlineData(ConsistencyLevel.Lease)]
    public void A_rare_query_leaves_the_thread_of_its_connection_after_two_long_runs_and_returns_after_a_quick_one(ConsistencyLevel level)
    {
        TestCluster cluster = OneNodeWithLeases();
        ReadConsistency consistency = level == ConsistencyLevel.Local ? ReadConsistency.Local : ReadConsistency.Lease;
        bool RunsAtOnce(int reportMs)
        {
            CalmDown(cluster);
            Assert.True(cluster.Leader.Query(Tally.TotalOf("a"), consistency).IsComplete);
            HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "report" ? reportMs * 1000 : 0));
            TestCall report = cluster.Leader.Query(Tally.Speak(), consistency);
            bool isAtOnce = report.IsComplete;
            cluster.RunUntil(() => report.IsComplete);
            Assert.Equal(ReplyStatus.Ok, report.Status);
            return isAtOnce;
        }

        int[] reportsMs = [5, 4, 5, 5, 5, 5, 0, 0];
        Assert.Equal([true, true, true, true, false, false, false, true], reportsMs.Select(RunsAtOnce));
    }

    [Fact]
    public void A_rare_query_leaves_the_thread_of_a_caller_in_the_process_only_after_two_long_runs_in_a_row()
    {
        TestCluster cluster = QuickCluster();
        bool RunsAtOnce(int reportMs)
        {
            Assert.True(IsAnsweredInProcess(cluster, Tally.TotalOf("a")));
            HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "report" ? reportMs * 1000 : 0));
            return IsAnsweredInProcess(cluster, Tally.Speak());
        }

        int[] reportsMs = [5, 0, 5, 5, 5];
        Assert.Equal([true, true, true, true, false], reportsMs.Select(RunsAtOnce));
    }

    [Fact]
    public void A_query_that_outlasts_its_lease_on_the_shard_is_named_and_runs_again_on_a_worker()
    {
        TestCluster cluster = OneNodeWithLeases();
        RunsOnWorker(cluster, () => cluster.Leader.Query(Tally.TotalOf("a")));
        CalmDown(cluster);
        TestCall? query = null;

        // Two slow queries in a row send the next one to the shard.
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "report" ? 5000 : 0));
        cluster.Leader.Query(Tally.Speak(), ReadConsistency.Local);
        cluster.Leader.Query(Tally.Speak(), ReadConsistency.Local);
        int runs = 0;
        HookedTally.Hook = _ => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (++runs == 1 ? 2_000_000 : 0));

        Assert.True(RunsOnWorker(cluster, () => query = cluster.Leader.Query(Tally.TotalOf("a"), ReadConsistency.Lease)));

        Assert.Equal((ReplyStatus.Ok, 2, 1), (query!.Status, runs, cluster.Leader.Log.Count($"took 2000 ms {HeldShard}")));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(5000, true)]
    public void A_timer_fires_on_a_worker_the_first_time_and_then_only_if_it_was_slow(int timerUs, bool staysOnWorker)
    {
        TestCluster cluster = QuickCluster();
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "speak" ? timerUs : 0));
        bool FiresOnWorker()
        {
            // The quick timer is due at the same time, and fires first.
            cluster.Leader.Command(Tally.Schedule(10_000, Tally.Add("a", 1)));
            cluster.Leader.Command(Tally.Schedule(10_000, Tally.Speak()));
            CalmDown(cluster);
            long before = cluster.Leader.Group()!.ApplyHandOvers;
            Assert.Equal(2, cluster.Leader.Group()!.Timers);
            cluster.RunUntil(() => cluster.Leader.Group()!.Timers == 0);
            return cluster.Leader.Group()!.ApplyHandOvers > before;
        }

        Assert.Equal([true, staysOnWorker, staysOnWorker], Enumerable.Range(0, 3).Select(_ => FiresOnWorker()));
    }

    [Theory]
    [InlineData(16, false)]
    [InlineData(17, true)]
    public void Many_quick_timers_that_are_due_at_once_fire_on_a_worker(int timers, bool isOnWorker)
    {
        TestCluster cluster = QuickCluster();
        cluster.Leader.Command(Tally.Schedule(100, Tally.Add("a", 1)));
        cluster.Leader.Command(Tally.Schedule(10_000, Tally.Add("a", 1), times: timers));
        CalmDown(cluster);
        long before = cluster.Leader.Group()!.ApplyHandOvers;

        cluster.RunUntil(() => cluster.Leader.Group()!.Timers == 0);

        Assert.Equal(isOnWorker, cluster.Leader.Group()!.ApplyHandOvers > before);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_call_that_was_only_rejected_does_not_count_as_quick(bool isQuery)
    {
        TestCluster cluster = QuickCluster();
        TestCall Call() => isQuery ? cluster.Leader.Query(Tally.Reject("NO", "No.")) : cluster.Leader.Command(Tally.Reject("NO", "No."));

        Assert.Equal([true, true], Enumerable.Range(0, 2).Select(_ => RunsOnWorker(cluster, Call)));
    }

    [Fact]
    public void A_query_that_was_slow_on_the_thread_of_a_caller_in_the_process_does_not_run_on_the_shard()
    {
        TestCluster cluster = QuickCluster();
        HookedTally.Hook = _ => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + 5000);
        Assert.True(IsAnsweredInProcess(cluster, Tally.TotalOf("a")));
        HookedTally.Hook = null;

        Assert.True(RunsOnWorker(cluster, () => cluster.Leader.Query(Tally.TotalOf("a"))));
    }

    [Theory]
    [InlineData("apply", "the command 'Add' took 900 ms on")]
    [InlineData("query", "the query with the id 1 took 900 ms on")]
    public void A_warning_names_the_call_that_suddenly_held_the_shard_and_the_next_runs_on_a_worker(string slow, string named)
    {
        TestCluster cluster = QuickCluster();
        TestNode node = cluster.Leader;
        TestCall Call() => slow == "apply" ? node.Command(Tally.Add("a", 1)) : node.Query(Tally.TotalOf("a"));
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == slow ? 900_000 : 0));

        Assert.Equal([false, true], Enumerable.Range(0, 2).Select(_ => RunsOnWorker(cluster, Call)));

        Assert.Equal((1, 1), (node.Log.Count(named), node.Log.Count(HeldShard)));
    }

    [Fact]
    public void A_timer_that_is_suddenly_slow_is_blamed_instead_of_the_command_before_which_it_fires()
    {
        TestCluster cluster = QuickCluster();
        TestNode node = cluster.Leader;
        node.Command(Tally.Schedule(100, Tally.Speak()));
        node.Command(Tally.Schedule(10_000, Tally.Speak()));
        CalmDown(cluster);
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "speak" ? 900_000 : 0));

        cluster.Clock.AdvanceTo(cluster.Clock.NowUs + 10_000_000);
        Run(node, cluster, commands: 1);

        Assert.Equal((1, 0), (node.Log.Count(HeldShard), node.Log.Count("the command")));
        Assert.Equal(2, node.Log.Count("the timer with the id"));
    }

    [Fact]
    public void Slow_calls_on_a_worker_are_named_once_a_minute()
    {
        TestCluster cluster = QuickCluster();
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "report" ? 900_000 : 0));
        foreach ((int pauseMs, int logged) in new[] { (0, 1), (30_000, 1), (30_000, 2) })
        {
            cluster.RunFor(pauseMs);
            Assert.True(RunsOnWorker(cluster, () => cluster.Leader.Query(Tally.Speak())));
            Assert.Equal((logged, 0), (cluster.Leader.Log.Count("took 900 ms, which delays"), cluster.Leader.Log.Count(HeldShard)));
        }
    }

    [Fact]
    public void A_slow_batch_among_quick_ones_is_named_and_sends_the_next_ones_to_a_worker()
    {
        TestCluster cluster = QuickCluster();
        bool RunsInBatchOnWorker(byte[] command) => RunsOnWorker(cluster, () => cluster.Leader.Command(EncodedBatch.Of(command)));
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "speak" ? 900_000 : 0));
        byte[] quick = Tally.Add("a", 1);

        Assert.Equal([true, false, false, true], new[] { quick, quick, Tally.Speak(), quick }.Select(RunsInBatchOnWorker));

        Assert.Equal(1, cluster.Leader.Log.Count($"a batch of commands took 900 ms {HeldShard}"));
    }

    private static ReadConsistency Of(ConsistencyLevel level) =>
        level == ConsistencyLevel.Linearizable ? ReadConsistency.Linearizable : ReadConsistency.BoundedStaleness(TimeSpan.FromSeconds(1));

    private static TestCluster QuickCluster()
    {
        TestCluster cluster = OneNode();
        RunsOnWorker(cluster, () => cluster.Leader.Query(Tally.TotalOf("a")));
        CalmDown(cluster);
        return cluster;
    }

    private static void CalmDown(TestCluster cluster)
    {
        cluster.RunFor(3000);
        Run(cluster.Leader, cluster, 2 * ApplyCallsOfProbation);
    }

    private static bool RunsOnWorker(TestCluster cluster, Func<TestCall> submit)
    {
        long before = cluster.Leader.Group()!.ApplyHandOvers;
        TestCall call = submit();
        cluster.RunUntil(() => call.IsComplete);
        cluster.RunFor(100); // until the next status is published
        return cluster.Leader.Group()!.ApplyHandOvers > before;
    }

    private static bool IsAnsweredInProcess(TestCluster cluster, byte[] query)
    {
        if (!cluster.Leader.Running!.RunningParts.Groups.Find(TestCluster.Machine)!.Parts.Queries
            .TryAnswerOwn(query, ReadConsistency.Local, out _, out ReplyBuffer body))
            return false;
        body.Dispose();
        return true;
    }
}
