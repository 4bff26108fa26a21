using System.Collections.Concurrent;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.Runtime.Tests.Scheduling;

/// <summary>Which thread runs a woken actor, and that no wake-up is lost between the threads.</summary>
public sealed class HandoffTests : IDisposable
{
    private const string Waker = "waker";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private readonly SystemClock _clock = new();
    private readonly ThreadedScheduler _scheduler;

    public HandoffTests() => _scheduler = new ThreadedScheduler(_clock);

    public void Dispose() => _scheduler.Dispose();

    [Fact]
    public void A_write_passes_shard_disk_and_shard_on_one_thread()
    {
        Actor shard = Asleep("shard"), storage = Asleep("storage", blocks: true);
        shard.OnNextTurn = storage.Wake;
        storage.OnNextTurn = shard.Wake;

        End(StartWaker(shard, mayBlock: true));

        Assert.Equal([Waker, Waker], shard.Threads);
        Assert.Equal([Waker], storage.Threads);
    }

    [Fact]
    public void The_storage_thread_runs_the_shard_that_it_wakes()
    {
        Actor shard = Asleep("shard"), storage = Asleep("storage", blocks: true);
        storage.OnNextTurn = shard.Wake;

        storage.Wake();

        Assert.Equal("storage", shard.ThreadOfTurn(0));
    }

    [Fact]
    public void The_thread_of_a_shard_never_waits_for_the_disk()
    {
        Actor shard = Asleep("shard"), storage = Asleep("storage", blocks: true);
        shard.OnNextTurn = storage.Wake;

        shard.Wake();

        Assert.Equal("storage", storage.ThreadOfTurn(0));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public void An_actor_keeps_its_own_thread_if_it_would_block_the_waker_or_allows_no_handoff(bool blocks, bool allowsHandoff)
    {
        Actor actor = Asleep("own", blocks);
        actor.AllowsHandoff = allowsHandoff;

        End(StartWaker(actor));

        Assert.Equal("own", actor.ThreadOfTurn(0));
    }

    [Fact]
    public void No_woken_actor_waits_for_a_stalled_disk()
    {
        Actor shard = Asleep("shard"), storage = Asleep("storage", blocks: true), other = Asleep("other");
        shard.OnNextTurn = () =>
        {
            storage.Wake();
            other.Wake();
        };
        storage.OnNextTurn = () => SpinWait.SpinUntil(() => !other.Threads.IsEmpty, Patience);

        End(StartWaker(shard, mayBlock: true));

        Assert.Equal("other", other.ThreadOfTurn(0));
    }

    [Fact]
    public void An_actor_whose_work_never_ends_goes_back_to_its_own_thread()
    {
        Actor actor = Asleep("own");
        actor.HasWork = true;

        End(StartWaker(actor));

        Assert.Equal((Waker, "own"), (actor.ThreadOfTurn(0), actor.ThreadOfTurn(20)));
    }

    [Fact]
    public void An_actor_that_ends_the_handoff_within_a_turn_goes_on_on_its_own_thread()
    {
        Actor actor = Asleep("own");
        actor.OnNextTurn = () => (actor.HasWork, actor.AllowsHandoff) = (true, false);

        End(StartWaker(actor));

        Assert.Equal((Waker, "own"), (actor.ThreadOfTurn(0), actor.ThreadOfTurn(1)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public void A_time_that_a_borrowed_turn_asks_for_is_kept(int turnMs)
    {
        Actor actor = Asleep("own");
        actor.OnNextTurn = () =>
        {
            actor.Handle.WakeAt(_clock.MonotonicMs + 5);
            Thread.Sleep(turnMs);
        };

        End(StartWaker(actor));

        Assert.NotNull(actor.ThreadOfTurn(1));
    }

    [Fact]
    public void Removing_an_actor_waits_for_its_borrowed_turn()
    {
        Actor actor = Asleep("own");
        bool hasEnded = false;
        actor.OnNextTurn = () =>
        {
            Thread.Sleep(100);
            Volatile.Write(ref hasEnded, true);
        };
        Thread waker = StartWaker(actor);
        Assert.Equal(Waker, actor.ThreadOfTurn(0));

        _scheduler.Remove(actor);

        Assert.True(Volatile.Read(ref hasEnded));
        End(waker);
    }

    [Fact]
    public void Turns_never_overlap_and_one_follows_every_wake_up()
    {
        Actor actor = Asleep("own");
        int lost = 0;
        Thread[] wakers = [.. Enumerable.Range(0, 4).Select(ordinal => new Thread(() =>
        {
            Handoff? handoff = ordinal == 0 ? null : Handoff.Begin();
            for (int i = 0; i < 5000 && Volatile.Read(ref lost) == 0; i++)
            {
                int turns = actor.Threads.Count;
                actor.Wake();
                handoff?.Run();
                if (!SpinWait.SpinUntil(() => actor.Threads.Count > turns, Patience))
                    Interlocked.Increment(ref lost);
            }
        }))];

        Array.ForEach(wakers, waker => waker.Start());
        Array.ForEach(wakers, waker => waker.Join());

        Assert.Equal((0, 0), (lost, actor.Overlaps));
    }

    private static Thread StartWaker(Actor actor, bool mayBlock = false)
    {
        Thread waker = ActorThread.NewThread(Waker, () =>
        {
            Handoff handoff = Handoff.Begin();
            handoff.MayBlock = mayBlock;
            actor.Wake();
            handoff.Run();
        });
        waker.Start();
        return waker;
    }

    private static void End(Thread waker) => Assert.True(waker.Join(Patience / 2));

    private Actor Asleep(string name, bool blocks = false)
    {
        var actor = new Actor(name, blocks);
        actor.Handle = (ActorThread)_scheduler.Add(actor);
        Assert.True(SpinWait.SpinUntil(() => actor.Handle.IsWaiting, Patience));
        return actor;
    }

    private sealed class Actor(string name, bool blocks) : IHandoffActor
    {
        private int _running;
        private int _overlaps;

        public ActorThread Handle { get; set; } = null!;

        public ConcurrentQueue<string?> Threads { get; } = new();

        public Action? OnNextTurn { get; set; }

        public bool HasWork { get; set; }

        public int Overlaps => _overlaps;

        public string Name => name;

        public bool AllowsHandoff { get; set; } = true;

        public bool Blocks => blocks;

        public void Wake() => Handle.Wake();

        public string? ThreadOfTurn(int turn)
        {
            Assert.True(SpinWait.SpinUntil(() => Threads.Count > turn, Patience), $"Turn {turn} of '{name}' never began.");
            return Threads.ElementAt(turn);
        }

        public bool RunOnce()
        {
            if (Interlocked.Increment(ref _running) > 1)
                Interlocked.Increment(ref _overlaps);
            Threads.Enqueue(Thread.CurrentThread.Name);
            (Action? work, OnNextTurn) = (OnNextTurn, null);
            work?.Invoke();
            Interlocked.Decrement(ref _running);
            return HasWork;
        }
    }
}
