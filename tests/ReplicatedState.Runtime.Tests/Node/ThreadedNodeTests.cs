using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class ThreadedNodeTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_node_on_real_threads_answers_callers_of_many_threads_and_stops_cleanly()
    {
        using var scheduler = new ThreadedScheduler(new SystemClock());
        ReplicatedNode node = await StartLeaderAsync(scheduler);
        const int Callers = 4;
        const int Calls = 250;
        await Task.WhenAll(Enumerable.Range(0, Callers).Select(_ => Task.Factory.StartNew(
            () =>
            {
                for (int i = 0; i < Calls; i++)
                {
                    using var call = new WaitedCall { Kind = RequestKind.Command, Payload = Payload.Of(Tally.Add("a", 1)) };
                    node.Submit(call);
                    Assert.Equal(ReplyStatus.Ok, call.Wait(Patience));
                }
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default)));
        using var total = new WaitedCall { Kind = RequestKind.Query, Payload = Payload.Of(Tally.TotalOf("a")) };
        node.Submit(total);
        Assert.Equal(ReplyStatus.Ok, total.Wait(Patience));
        Assert.Equal(Callers * Calls, total.Number);
        using var stopped = new ManualResetEventSlim();
        node.Stop(stopped.Set);
        Assert.True(stopped.Wait(Patience));
        Assert.Equal(NodeState.Stopped, node.Status.State);
        using var late = new WaitedCall { Kind = RequestKind.Query };
        node.Submit(late);
        Assert.Equal(ReplyStatus.NodeStopped, late.Wait(Patience));
    }

    [Fact]
    public void A_node_that_is_disposed_with_its_scheduler_frees_its_data_directory()
    {
        for (int run = 0; run < 50; run++)
        {
            var disk = new SimulatedDisk(1);
            using (var scheduler = new ThreadedScheduler(new SystemClock()))
            using (ReplicatedNode node = NewNode(scheduler, clock: null, disk))
                node.Start();
            DataDirectory.Open(disk, "/data").Dispose();
        }
    }

    [Fact]
    public async Task A_single_caller_proposes_on_its_own_thread_and_the_node_applies_on_another()
    {
        using var scheduler = new ThreadedScheduler(new SystemClock());
        var clock = new TurnCountingClock();
        ReplicatedNode node = await StartLeaderAsync(scheduler, clock);
        long before = TurnCountingClock.TurnsOfThisThread;

        // A shard that is still awake takes the command itself, so not every call has a turn.
        using var patience = new CancellationTokenSource(Patience);
        while (TurnCountingClock.TurnsOfThisThread < before + 20)
        {
            patience.Token.ThrowIfCancellationRequested();
            using WaitedCall call = WaitedCall.Command("tally");
            node.Submit(call);
            Assert.Equal(ReplyStatus.Ok, call.Wait(Patience));
            Assert.NotEqual(Environment.CurrentManagedThreadId, call.AnsweringThread);
        }
    }

    [Fact]
    public async Task A_sole_voter_runs_no_linearizable_query_on_its_callers_thread()
    {
        using var scheduler = new ThreadedScheduler(new SystemClock());
        ReplicatedNode node = await StartLeaderAsync(scheduler);

        for (int i = 0; i < 20 * ApplyPace.ProbationCalls; i++)
        {
            using var call = new WaitedCall { Kind = RequestKind.Query, Payload = Payload.Of(Tally.TotalOf("a")) };
            node.Submit(call);
            Assert.Equal(ReplyStatus.Ok, call.Wait(Patience));
            Assert.NotEqual(Environment.CurrentManagedThreadId, call.AnsweringThread);
        }
    }

    [Theory]
    [InlineData(true, 20)]
    [InlineData(false, 0)]
    public async Task Only_a_barrier_that_has_gathered_its_queries_is_confirmed_on_its_callers_thread(bool hasGathered, int turns)
    {
        using var scheduler = new ThreadedScheduler(new SystemClock());
        ReplicatedNode node = await StartLeaderAsync(scheduler, new TurnCountingClock());
        GroupReplica replica = node.RunningParts.Groups.Find("tally")!;
        long before = TurnCountingClock.TurnsOfThisThread;

        using var patience = new CancellationTokenSource(Patience);
        for (int i = 0; i < 200 || TurnCountingClock.TurnsOfThisThread < before + turns; i++)
        {
            using var barrier = new WaitedBarrier { HasGathered = hasGathered };
            node.Confirm(replica, barrier);
            barrier.Done.Wait(patience.Token);
        }

        Assert.Equal(hasGathered, TurnCountingClock.TurnsOfThisThread > before);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_turn_on_a_callers_thread_sees_none_of_its_async_locals(bool suppressesFlow)
    {
        using var scheduler = new ThreadedScheduler(new SystemClock());
        var clock = new TurnCountingClock();
        ReplicatedNode node = await StartLeaderAsync(scheduler, clock);
        long before = TurnCountingClock.TurnsOfThisThread;
        clock.User.Value = "alice";

        using var patience = new CancellationTokenSource(Patience);
        using AsyncFlowControl? flow = suppressesFlow ? ExecutionContext.SuppressFlow() : null;
        while (TurnCountingClock.TurnsOfThisThread < before + 5)
        {
            patience.Token.ThrowIfCancellationRequested();
            using WaitedCall call = WaitedCall.Command("tally");
            node.Submit(call);
            Assert.Equal(ReplyStatus.Ok, call.Wait(Patience));
        }

        Assert.Null(clock.UserSeenInTurn);
        Assert.Equal("alice", clock.User.Value);
    }

    [Fact]
    public async Task A_wake_up_is_never_lost_however_it_races_with_parking()
    {
        using var scheduler = new ThreadedScheduler(new SystemClock());
        var counter = new CountingActor();
        IWakeHandle wake = scheduler.Add(counter);
        for (int i = 1; i <= 20_000; i++)
        {
            counter.Ask();
            wake.Wake();
            if (i % 500 == 0)
                await Until(() => counter.Answered == i);
        }

        await Until(() => counter.Answered == 20_000);
        scheduler.Remove(counter);
    }

    [Fact]
    public async Task An_actor_is_woken_at_the_time_it_asked_for()
    {
        var clock = new SystemClock();
        using var scheduler = new ThreadedScheduler(clock);
        var counter = new CountingActor();
        IWakeHandle wake = scheduler.Add(counter);
        counter.Ask();
        wake.WakeAt(clock.MonotonicMs + 20);
        await Until(() => counter.Answered == 1);
    }

    [Fact]
    public async Task Commands_have_the_same_stack_size_on_every_system()
    {
        using var scheduler = new ThreadedScheduler(new SystemClock());
        var deep = new DeepStackActor();
        scheduler.Add(deep).Wake();
        await Until(() => deep.LeftMiB is not null);
        Assert.Equal(0, deep.LeftMiB);
    }

    private static async Task<ReplicatedNode> StartLeaderAsync(IScheduler scheduler, IClock? clock = null)
    {
        ReplicatedNode node = NewNode(scheduler, clock);
        node.Start();
        await Until(() => node.Status.Groups.Any(group => group is { Name: "tally", Role: RaftRole.Leader }));
        return node;
    }

    private static ReplicatedNode NewNode(IScheduler scheduler, IClock? clock, SimulatedDisk? disk = null) => new(
        new NodeOptions
        {
            Name = "n1",
            PeerAddress = "n1:1",
            Raft = new RaftOptions { HeartbeatIntervalMs = 50, ElectionTimeoutMinMs = 200, ElectionTimeoutMaxMs = 400 },
            Storage = new StorageOptions { Path = "/data" },
        },
        new NodeServices
        {
            OpenLogStore = _ => new MemoryLogStore(),
            Disk = disk ?? new SimulatedDisk(1),
            Transport = new PeerlessTransport(),
            Scheduler = scheduler,
            Clock = clock ?? new SystemClock(),
            Entropy = new SystemEntropy(),
            Loggers = NullLoggerFactory.Instance,
        },
        [new MachineRegistration("tally", StateMachineDefinition.Of<Tally>())]);

    /// <summary>Polls a condition in real time, with a timeout.</summary>
    private static async Task Until(Func<bool> condition)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(5));
        using var patience = new CancellationTokenSource(Patience);
        while (!condition())
            await timer.WaitForNextTickAsync(patience.Token);
    }

    /// <summary>Uses 15 MiB of stack, more than the default of any system.</summary>
    private sealed class DeepStackActor : IActor
    {
        public string Name => "deep";

        public int? LeftMiB { get; private set; }

        public bool RunOnce()
        {
            LeftMiB = Dive(15 * 1024) / 1024;
            return false;
        }

        private static int Dive(int leftKiB)
        {
            if (leftKiB == 0 || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
                return leftKiB;
            Span<byte> frame = stackalloc byte[1024];
            frame.Fill(1);
            return Dive(leftKiB - frame[0]);
        }
    }

    /// <summary>Every turn of a shard begins by reading the wall clock.</summary>
    private sealed class TurnCountingClock : IClock
    {
        private readonly SystemClock _clock = new();

        [field: ThreadStatic]
        public static long TurnsOfThisThread { get; private set; }

        public AsyncLocal<string> User { get; } = new();

        public string? UserSeenInTurn { get; private set; }

        public long WallMs
        {
            get
            {
                TurnsOfThisThread++;
                if (User.Value is { } user)
                    UserSeenInTurn = user;
                return _clock.WallMs;
            }
        }

        public long MonotonicMs => _clock.MonotonicMs;

        public long MonotonicUs => _clock.MonotonicUs;
    }

    private sealed class WaitedBarrier : QueryBarrier, IDisposable
    {
        public ManualResetEventSlim Done { get; } = new();

        public override void Close()
        {
        }

        public override void Complete(in NodeReply reply) => Done.Set();

        public void Dispose() => Done.Dispose();
    }

    private sealed class CountingActor : IActor
    {
        private int _asked;

        public string Name => "counter";

        public int Answered { get; private set; }

        public void Ask() => Interlocked.Increment(ref _asked);

        public bool RunOnce()
        {
            Answered += Interlocked.Exchange(ref _asked, 0);
            return false;
        }
    }
}
