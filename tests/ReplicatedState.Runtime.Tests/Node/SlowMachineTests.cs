using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Machines whose calls take time, virtual or real.</summary>
public sealed partial class SlowMachineTests : IDisposable
{
    private const string Other = "other";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    public void Dispose() => HookedTally.Hook = null;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_leader_whose_machine_hangs_transfers_its_leadership_once(bool hangsEverywhere)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode first = cluster.Leader;
        ulong term = first.Group()!.Term;
        (hangsEverywhere ? cluster.Held : first.Actors).Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        first.Command(Tally.Add("a", 1));

        cluster.RunFor(45_000);

        Assert.NotEqual(first, cluster.Leader);
        Assert.Equal(term + 1, cluster.Leader.Group()!.Term);
    }

    [Fact]
    public void A_follower_whose_machine_hangs_does_not_keep_leadership_that_it_wins()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode hung = cluster.Nodes.First(static node => !node.Leads());
        hung.Actors.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunFor(45_000);
        cluster.Leader.Running!.RunningParts.Groups.Find(TestCluster.Machine)!.Parts.Succession
            .TransferTo(hung.Running!.Status.Identity!.RaftId, "it would have won an election");
        cluster.RunUntil(() => hung.Leads());
        ulong term = hung.Group()!.Term;

        cluster.RunFor(20_000);

        Assert.Equal((false, term + 1), (hung.Leads(), cluster.Leader.Group()!.Term));
    }

    [Fact]
    public void A_preferred_voter_gets_leadership_back_only_when_its_machine_no_longer_hangs()
    {
        var cluster = new TestCluster(3);
        TestNode preferred = cluster.Nodes[1];
        preferred.Options = preferred.Options with { Raft = TestCluster.Raft with { Priority = 5 } };
        cluster.Nodes.ForEach(static node => node.Start());
        cluster.RunUntil(() => cluster.IsSettled && preferred.Leads());
        ulong term = preferred.Group()!.Term;
        preferred.Actors.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        preferred.Command(Tally.Add("a", 1));

        cluster.RunFor(60_000);
        Assert.Equal((false, term + 1), (preferred.Leads(), preferred.Group()!.Term));

        int explained = cluster.Nodes.Sum(static node => node.Log.Count("which ranks higher"));
        preferred.Actors.Release();
        cluster.RunUntil(() => preferred.Leads());
        Assert.Equal(explained + 1, cluster.Nodes.Sum(static node => node.Log.Count("which ranks higher")));
        Assert.Equal((1, 1), (preferred.Log.Count("transfers leadership"), preferred.Log.Count("because its machine hangs")));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_leader_that_stops_hands_over_to_the_follower_that_keeps_up_with_applying(int lagging)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        TestNode[] followers = [.. cluster.Nodes.Where(node => node != leader)];
        followers[lagging].Actors.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        leader.Command(Tally.Add("a", 1));
        cluster.RunFor(500);

        leader.Running!.Stop();
        cluster.RunUntil(() => followers.Any(static node => node.Leads()));

        Assert.True(followers[1 - lagging].Leads());
        Assert.NotEqual(0, leader.Log.Count($"transfers leadership to '{followers[1 - lagging].Name}', because it stops."));
    }

    [Fact]
    public void Queries_that_were_cancelled_or_have_expired_while_the_machine_was_busy_are_not_run()
    {
        TestCluster cluster = TestCluster.Formed(1);
        cluster.Held.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        long[] deadlines = [long.MaxValue, cluster.Clock.MonotonicMs + 100, long.MaxValue];
        TestCall[] queries = [.. deadlines.Select(deadline => cluster.Leader.Query(Tally.TotalOf("a"), deadlineMs: deadline))];
        cluster.RunFor(200);
        queries[0].IsCancelled = true;

        cluster.Held.Release();
        cluster.RunFor(100);

        Assert.Equal([ReplyStatus.DeadlineExceeded, ReplyStatus.DeadlineExceeded, ReplyStatus.Ok], queries.Select(query => query.Status));
    }

    [Fact]
    public void The_status_says_for_how_long_a_call_has_kept_the_machine_busy()
    {
        TestCluster cluster = TestCluster.Formed(1);
        cluster.Held.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        cluster.Leader.Query(Tally.TotalOf("a"));
        cluster.RunFor(5000);
        Assert.InRange(cluster.Leader.Group()!.CallMs, 4500, 5500);

        cluster.Held.Release();
        cluster.RunFor(500);
        Assert.Equal(0, cluster.Leader.Group()!.CallMs);
    }

    [Fact]
    public void A_machine_moves_to_a_worker_while_its_commands_are_slow()
    {
        TestCluster cluster = OneNode();
        TestNode node = cluster.Leader;
        Run(node, cluster, ApplyCallsOfProbation);
        long atRest = node.Group()!.ApplyHandOvers;
        Run(node, cluster, 100);
        Assert.Equal(atRest, node.Group()!.ApplyHandOvers);

        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "apply" ? 1_500 : 0));
        Run(node, cluster, 2); // uses up the credit of the quick commands
        Assert.Equal(atRest, node.Group()!.ApplyHandOvers);
        Run(node, cluster, 10);
        long slow = node.Group()!.ApplyHandOvers;
        Assert.InRange(slow - atRest, 7, 10);

        HookedTally.Hook = null;
        Run(node, cluster, ApplyCallsOfProbation);
        cluster.RunFor(3000);
        long back = node.Group()!.ApplyHandOvers;
        Run(node, cluster, 100);
        Assert.Equal(back, node.Group()!.ApplyHandOvers);
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void Entries_committed_after_a_slow_command_go_to_the_worker_at_once()
    {
        TestCluster cluster = OneNode();
        TestNode node = cluster.Leader;
        Run(node, cluster, ApplyCallsOfProbation);
        long before = node.Group()!.ApplyHandOvers;
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "apply" ? 30 : 0));
        TestCall[] calls = [.. Enumerable.Range(0, 60).Select(_ => node.Command(Tally.Add("b", 1), machine: TestCluster.Machine))];
        cluster.RunUntil(() => calls.All(call => call.IsComplete));
        Assert.Equal(Enumerable.Range(1, 60).Select(i => (long)i), calls.Select(call => call.Number));
        cluster.RunFor(100);
        Assert.InRange(node.Group()!.ApplyHandOvers - before, 1, 3);
    }

    [Fact]
    public void Slow_queries_move_the_machine_to_a_worker_too()
    {
        TestCluster cluster = OneNode();
        TestNode node = cluster.Leader;
        Run(node, cluster, ApplyCallsOfProbation);
        long before = node.Group()!.ApplyHandOvers;
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "query" ? 150 : 0));
        TestCall[] queries = [.. Enumerable.Range(0, 50).Select(_ => node.Query(Tally.TotalOf("a"), machine: TestCluster.Machine))];
        cluster.RunUntil(() => queries.All(call => call.IsComplete));
        Assert.All(queries, query => Assert.Equal(ApplyCallsOfProbation, query.Number));
        cluster.RunFor(100);
        Assert.Equal(before + 1, node.Group()!.ApplyHandOvers);
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void A_snapshot_is_taken_when_the_replay_of_a_small_log_would_take_half_a_minute()
    {
        TestCluster cluster = OneNode();
        TestNode node = cluster.Leader;
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "apply" ? 30_000 : 0));
        Run(node, cluster, 990);
        Assert.Equal(0UL, node.Group()!.SnapshotIndex);

        Run(node, cluster, 990);

        Assert.InRange(node.Group()!.SnapshotIndex, 1000UL, 1020UL);
    }

    [Fact]
    public void The_status_says_how_long_a_snapshot_paused_the_machine()
    {
        TestCluster cluster = OneNode();
        TestNode node = cluster.Leader;
        Run(node, cluster, 10);
        Assert.Equal(0, node.Group()!.CapturePauseUs);
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "write" ? 12_345 : 0));
        node.Carry(GroupOperationKind.Snapshot);
        cluster.RunUntil(() => node.Group()!.SnapshotIndex > 0);
        Assert.Equal(12_345, node.Group()!.CapturePauseUs);
    }

    [Fact]
    public async Task On_real_threads_a_blocking_command_delays_neither_the_other_group_of_the_shard_nor_its_own_log()
    {
        using var scheduler = new ThreadedScheduler(new SystemClock());
        using var entered = new ManualResetEventSlim();
        using var gate = new ManualResetEventSlim();
        HookedTally.Hook = call =>
        {
            if (call != "apply")
                return;
            entered.Set();
            Assert.True(gate.Wait(Patience));
        };
        ReplicatedNode node = NewNode(scheduler);
        node.Start();
        await Until(() => node.Status.Groups.Count(group => group.Role == RaftRole.Leader) == 3);
        using var blocked = WaitedCall.Command(TestCluster.Machine);
        node.Submit(blocked);
        Assert.True(entered.Wait(Patience));
        for (int i = 0; i < 100; i++)
        {
            using var other = WaitedCall.Command(Other);
            node.Submit(other);
            Assert.Equal(ReplyStatus.Ok, other.Wait(Patience));
        }

        using var behind = WaitedCall.Command(TestCluster.Machine);
        node.Submit(behind);
        await Until(() => node.Status.Groups
            .Any(group => group is { Name: TestCluster.Machine, Role: RaftRole.Leader } && group.Commit >= group.Applied + 2));
        Assert.False(blocked.IsComplete);
        Assert.False(behind.IsComplete);
        gate.Set();
        Assert.Equal(ReplyStatus.Ok, blocked.Wait(Patience));
        Assert.Equal(ReplyStatus.Ok, behind.Wait(Patience));
        using var stopped = new ManualResetEventSlim();
        node.Stop(stopped.Set);
        Assert.True(stopped.Wait(Patience));
    }

    [Fact]
    public async Task On_real_threads_a_blocking_local_query_delays_only_its_caller()
    {
        using var scheduler = new ThreadedScheduler(new SystemClock());
        using var entered = new ManualResetEventSlim();
        using var gate = new ManualResetEventSlim();
        ReplicatedNode node = NewNode(scheduler);
        node.Start();
        await Until(() => node.Status.Groups.Count(group => group.Role == RaftRole.Leader) == 3);
        for (int i = 0; i < ApplyCallsOfProbation; i++)
        {
            using var call = WaitedCall.Command(TestCluster.Machine);
            node.Submit(call);
            Assert.Equal(ReplyStatus.Ok, call.Wait(Patience));
        }

        HookedTally.Hook = call =>
        {
            if (call != "query")
                return;
            entered.Set();
            Assert.True(gate.Wait(Patience));
        };
        using var query = new WaitedCall
        {
            Kind = RequestKind.Query,
            Consistency = ReadConsistency.Local,
            Machine = TestCluster.Machine,
            Payload = Payload.Of(Tally.TotalOf("a"))
        };
        var caller = new Thread(() => node.Submit(query));
        caller.Start();
        Assert.True(entered.Wait(Patience));
        using var behind = WaitedCall.Command(TestCluster.Machine);
        node.Submit(behind);
        for (int i = 0; i < 100; i++)
        {
            using var other = WaitedCall.Command(Other);
            node.Submit(other);
            Assert.Equal(ReplyStatus.Ok, other.Wait(Patience));
        }

        Assert.False(behind.IsComplete);
        gate.Set();
        Assert.Equal(ReplyStatus.Ok, query.Wait(Patience));
        Assert.Equal(ReplyStatus.Ok, behind.Wait(Patience));
        caller.Join();
        using var stopped = new ManualResetEventSlim();
        node.Stop(stopped.Set);
        Assert.True(stopped.Wait(Patience));
    }

    private const int ApplyCallsOfProbation = Groups.ApplyPace.ProbationCalls;

    private static void Run(TestNode node, TestCluster cluster, int commands)
    {
        for (int i = 0; i < commands; i++)
        {
            TestCall call = node.Command(Tally.Add("a", 1), machine: TestCluster.Machine);
            cluster.RunUntil(() => call.IsComplete);
            Assert.Equal(ReplyStatus.Ok, call.Status);
        }

        cluster.RunFor(100); // until the next status is published
    }

    private static TestCluster OneNode(AdvancedOptions? advanced = null)
    {
        var cluster = new TestCluster(1);
        cluster.Nodes[0].Options = cluster.Nodes[0].Options with { Advanced = advanced ?? cluster.Nodes[0].Options.Advanced };
        cluster.Nodes[0].Machines = [new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<HookedTally>())];
        cluster.Nodes[0].Start();
        cluster.RunUntil(() => cluster.IsSettled);
        return cluster;
    }

    private static ReplicatedNode NewNode(IScheduler scheduler) => new(
        new NodeOptions
        {
            Name = "n1",
            PeerAddress = "n1:1",
            Raft = new RaftOptions { HeartbeatIntervalMs = 50, ElectionTimeoutMinMs = 200, ElectionTimeoutMaxMs = 400 },
            Storage = new StorageOptions { Path = "/data" },
            Shards = 1,
        },
        new NodeServices
        {
            OpenLogStore = _ => new MemoryLogStore(),
            Disk = new SimulatedDisk(1),
            Transport = new PeerlessTransport(),
            Scheduler = scheduler,
            Clock = new SystemClock(),
            Entropy = new SystemEntropy(),
            Loggers = NullLoggerFactory.Instance,
        },
        [
            new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<HookedTally>()),
            new MachineRegistration(Other, StateMachineDefinition.Of<Tally>())
        ]);

    /// <summary>Polls a condition in real time, with a timeout.</summary>
    private static async Task Until(Func<bool> condition)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(5));
        using var patience = new CancellationTokenSource(Patience);
        while (!condition())
            await timer.WaitForNextTickAsync(patience.Token);
    }
}
