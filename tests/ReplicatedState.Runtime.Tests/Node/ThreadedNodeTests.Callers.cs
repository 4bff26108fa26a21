using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

// Which turns of a shard run on the threads of its callers.
public sealed partial class ThreadedNodeTests
{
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

    [Fact]
    public async Task A_thread_that_the_application_owns_runs_no_turn()
    {
        using var scheduler = new ThreadedScheduler(new SystemClock());
        ReplicatedNode node = await StartLeaderAsync(scheduler, new TurnCountingClock());

        long turns = await Task.Factory.StartNew(
            () =>
            {
                for (int i = 0; i < 200; i++)
                {
                    using WaitedCall call = WaitedCall.Command("tally");
                    node.Submit(call);
                    Assert.Equal(ReplyStatus.Ok, call.Wait(Patience));
                }

                return TurnCountingClock.TurnsOfThisThread;
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

        Assert.Equal(0, turns);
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
}
