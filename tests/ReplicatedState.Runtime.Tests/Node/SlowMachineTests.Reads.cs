using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

// Reads that could run on their caller's thread, while the machine is in a long call.
public sealed partial class SlowMachineTests
{
    [Theory]
    [InlineData("apply")]
    [InlineData("query")]
    public async Task On_real_threads_reads_of_a_busy_machine_block_neither_their_callers_nor_the_shard(string blocked)
    {
        using var scheduler = new ThreadedScheduler(new SystemClock());
        using var entered = new ManualResetEventSlim();
        using var gate = new ManualResetEventSlim();
        using ReplicatedNode node = NewNode(scheduler);
        node.Start();
        await Until(() => node.Status.Groups.Count(group => group.Role == RaftRole.Leader) == 3);
        await AnsweredAsync(node, Call(RequestKind.Command, Tally.Emit("a")));
        HookedTally.Hook = call =>
        {
            if (call != blocked)
                return;
            entered.Set();
            Assert.True(gate.Wait(2 * Patience));
        };
        TestCall holder = blocked == "apply" ? Call(RequestKind.Command, Tally.Add("a", 1)) : Query(ReadConsistency.Local);
        new Thread(() => node.Submit(holder)).Start();
        Assert.True(entered.Wait(Patience));
        var watch = new ArrayBufferWriter<byte>();
        new EventRequest(Tally.TextEvent, EventPosition.First).Write(watch);
        TestCall[] reads = [Query(ReadConsistency.Local), Query(ReadConsistency.Session), Call(RequestKind.Watch, [.. watch.WrittenSpan])];

        await Task.Run(() => Array.ForEach(reads, node.Submit)).WaitAsync(Patience);
        GroupReplica replica = node.RunningParts.Groups.Find(TestCluster.Machine)!;
        Assert.False(replica.Parts.Queries.TryAnswerOwn(Tally.TotalOf("a"), ReadConsistency.Local, out _, out _));
        await AnsweredAsync(node, new TestCall { Kind = RequestKind.Command, Machine = Other, Payload = Payload.Of(Tally.Add("a", 1)) });

        Assert.DoesNotContain(reads, static read => read.IsComplete);
        gate.Set();
        await Until(() => reads.All(static read => read.IsComplete));
        Assert.All(reads, static read => Assert.Equal(ReplyStatus.Ok, read.Status));
    }

    [Fact]
    public void Commands_get_as_much_of_the_workers_time_as_slow_queries()
    {
        TestCluster cluster = OneNode();
        int commands = 0, queries = 0, asked = 0;

        // After two slow ones, local queries go to the worker. Unlike linearizable ones, they wait for no command.
        HookedTally.Hook = _ => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + 100_000);
        for (int i = 0; i < 12; i++)
            Ask();
        HookedTally.Hook = call =>
        {
            cluster.Clock.AdvanceTo(cluster.Clock.NowUs + 1000);
            commands += call == "apply" ? 1 : 0;
            queries += call == "query" && commands is > 0 and < 50 ? 1 : 0; // before that, the commands may still wait for the disk
            if (call == "query" && commands < 50 && ++asked < 1000)
                Ask();
        };
        for (int i = 0; i < 50; i++)
            cluster.Leader.Command(Tally.Add("a", 1));

        cluster.RunUntil(() => commands == 50);

        Assert.InRange(queries, 25, 75);

        void Ask() => cluster.Leader.Query(Tally.TotalOf("a"), ReadConsistency.Local);
    }

    [Fact]
    public void Local_queries_move_to_the_worker_for_a_while_after_two_slow_ones_in_a_row()
    {
        TestCluster cluster = OneNode();
        Run(cluster.Leader, cluster, ApplyCallsOfProbation);
        int queryMs = 0;
        HookedTally.Hook = _ => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (queryMs * 1000));
        Assert.All([10, 0, 10, 10], ms => Assert.True(Ask(ms).IsComplete));

        cluster.Held.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        TestCall waiting = Ask(0);
        cluster.RunFor(200);
        Assert.False(waiting.IsComplete);
        cluster.Held.Release();
        cluster.RunFor(1000);

        Assert.Equal(ReplyStatus.Ok, waiting.Status);
        Assert.True(Ask(0).IsComplete);

        TestCall Ask(int ms)
        {
            queryMs = ms;
            return cluster.Leader.Query(Tally.TotalOf("a"), ReadConsistency.Local);
        }
    }

    [Theory]
    [InlineData(10_000, 0)]
    [InlineData(100, 10_000)]
    public void A_pause_of_the_process_during_one_leased_query_moves_queries_to_the_worker_only_briefly(int laterMs, int quickQueries)
    {
        TestCluster cluster = OneNodeWithLeases();
        Run(cluster.Leader, cluster, ApplyCallsOfProbation);
        cluster.RunFor(50);
        HookedTally.Hook = _ => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + 2_000_000);
        TestCall paused = cluster.Leader.Query(Tally.TotalOf("a"), ReadConsistency.Lease);
        HookedTally.Hook = null;
        cluster.RunUntil(() => paused.IsComplete);
        Assert.False(cluster.Leader.Query(Tally.TotalOf("a"), ReadConsistency.Local).IsComplete);

        for (int i = 0; i < quickQueries; i++)
        {
            cluster.Leader.Query(Tally.TotalOf("a"), ReadConsistency.Local);
            if (i % 1000 == 0)
                cluster.RunFor(10);
        }

        cluster.RunFor(laterMs);

        Assert.True(cluster.Leader.Query(Tally.TotalOf("a"), ReadConsistency.Local).IsComplete);
    }

    [Fact]
    public void A_leased_answer_of_the_worker_does_not_wait_for_later_commands()
    {
        TestCluster cluster = OneNodeWithLeases();
        cluster.Held.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        cluster.Leader.Query(Tally.TotalOf("a")); // keeps the worker busy, so that the next two calls wait together
        cluster.RunFor(20);
        TestCall leased = cluster.Leader.Query(Tally.TotalOf("a"), ReadConsistency.Lease);
        cluster.RunFor(20);
        TestCall command = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunFor(20);
        bool wasAnsweredFirst = false;
        HookedTally.Hook = call => wasAnsweredFirst |= call == "apply" && leased.IsComplete;

        cluster.Held.Release();
        cluster.RunUntil(() => command.IsComplete);

        Assert.True(wasAnsweredFirst);
    }

    [Fact]
    public void A_timer_gets_its_entry_while_a_query_keeps_the_machine_busy()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestCall schedule = cluster.Leader.Command(Tally.Schedule(afterMs: 500, Tally.Add("a", 1)));
        cluster.RunUntil(() => schedule.IsComplete);
        cluster.Held.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        TestCall query = cluster.Leader.Query(Tally.TotalOf("a"));

        cluster.RunFor(1000);

        Assert.Equal((false, schedule.Index + 1), (query.IsComplete, cluster.Leader.Group()!.LastIndex));
    }

    [Fact]
    public void A_backlog_of_timers_waits_for_no_tick_while_queries_keep_the_machine_busy()
    {
        TestCluster cluster = OneNode();
        TestNode node = cluster.Leader;
        TestCall schedule = node.Command(Tally.Schedule(afterMs: 501, Tally.Add("a", 1), times: 50 * 256));
        cluster.RunUntil(() => schedule.IsComplete);
        cluster.RunFor(500);
        int fired = 0;
        long untilMs = cluster.Clock.MonotonicMs + (40 * TestCluster.Raft.TickMs);
        HookedTally.Hook = call =>
        {
            if (cluster.Clock.MonotonicMs >= untilMs)
                return;
            fired += call == "apply" ? 1 : 0;
            if (call != "query")
                return;
            cluster.Clock.AdvanceTo(cluster.Clock.NowUs + 1100);
            node.Query(Tally.TotalOf("a"));
        };

        node.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => cluster.Clock.MonotonicMs >= untilMs);

        Assert.Equal(50 * 256, fired);
    }

    [Fact]
    public void An_ordered_hash_of_the_state_is_taken_although_the_worker_answers_queries_first()
    {
        TestCluster cluster = OneNode(new AdvancedOptions { ReadIndex = false });
        TestNode node = cluster.Leader;
        Run(node, cluster, ApplyCallsOfProbation);
        HookedTally.Hook = _ => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + 300);
        cluster.Held.Hold(static name => name == "storage"); // the queries' entry and the order are applied together
        for (int i = 0; i < 3; i++)
            node.Query(Tally.TotalOf("a"));
        cluster.RunFor(10);
        node.Carry(GroupOperationKind.CompareStates);
        cluster.RunFor(10);

        cluster.Held.Release();
        cluster.RunFor(100);

        Assert.Equal(node.Group()!.LastIndex, node.Group()!.StateComparison?.Index);
    }

    [Fact]
    public void Two_queries_that_one_pause_of_the_process_has_hit_together_are_not_two_in_a_row()
    {
        var pace = new CallerPace();

        pace.Count(beganUs: 100, tookUs: 2_000_000);
        pace.Count(beganUs: 110, tookUs: 2_000_000);

        Assert.True(pace.Allows(2_000_200));
    }

    [Fact]
    public void A_long_pause_of_the_process_in_the_second_slow_query_keeps_queries_from_their_callers_for_only_a_minute()
    {
        var pace = new CallerPace();

        pace.Count(beganUs: 0, tookUs: 1_000_000);
        pace.Count(beganUs: 1_000_000, tookUs: 30_000_000);

        Assert.Equal((false, true), (pace.Allows(90_000_000), pace.Allows(91_000_000)));
    }

    [Fact]
    public void A_cancelled_query_is_released_while_its_machine_is_still_busy()
    {
        TestCluster cluster = TestCluster.Formed(1);
        cluster.Held.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunFor(200);
        TestCall cancelled = cluster.Leader.Query(Tally.TotalOf("a")), kept = cluster.Leader.Query(Tally.TotalOf("a"));

        cancelled.IsCancelled = true;
        cluster.RunFor(200);

        Assert.Equal((true, false), (cancelled.IsComplete, kept.IsComplete));
    }

    private static TestCluster OneNodeWithLeases() => TestCluster.Formed(
        1,
        raft: TestCluster.Raft with { LeasePromiseMs = TestCluster.Raft.ElectionTimeoutMinMs },
        machines: [new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<HookedTally>())]);

    private static TestCall Call(RequestKind kind, byte[] payload, ReadConsistency consistency = default) =>
        new() { Kind = kind, Machine = TestCluster.Machine, Consistency = consistency, Payload = Payload.Of(payload) };

    private static TestCall Query(ReadConsistency consistency) => Call(RequestKind.Query, Tally.TotalOf("a"), consistency);

    private static async Task AnsweredAsync(ReplicatedNode node, TestCall call)
    {
        node.Submit(call);
        await Until(() => call.IsComplete);
        Assert.Equal(ReplyStatus.Ok, call.Status);
    }
}
