using System.Diagnostics.CodeAnalysis;

namespace ReplicatedState.Runtime.Scheduling;

/// <summary>
/// The thread of one actor. It runs turns while there is work, spins for a moment when the actor expects more, then parks.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "Other threads may wake a stopped actor, so its event is left to the finalizer.")]
internal sealed class ActorThread : IWakeHandle
{
    /// <summary>Longer than a hand-over between two running threads takes, and shorter than it takes to wake a parked one.</summary>
    private const long SpinUsMax = 20;

    /// <summary>
    /// The same stack size on every system. Defaults differ, and a command that runs on one node must run on all of them: a replica that
    /// runs out of stack ends its process, and does so again at every start. Only the part that is used takes memory.
    /// </summary>
    private const int StackBytes = 16 * 1024 * 1024;

    /// <summary>With fewer cores, the thread that brings the work needs the one that would spin.</summary>
    private static readonly bool SpinningPays = Environment.ProcessorCount > 3;

    /// <summary>Unlike with a monitor, the woken thread needn't wait for a lock that its waker still holds.</summary>
    private readonly AutoResetEvent _alarm = new(false);

    private readonly IClock _clock;
    private readonly ISpinningActor? _spinning;
    private readonly Thread _thread;
    private int _signalled;
    private volatile State _state;
    private long _wakeAtMs = long.MaxValue;
    private long _sleepsUntilMs = long.MaxValue;
    private long _wakeUps;
    private volatile bool _stopping;
    private volatile bool _finishes;

    public ActorThread(IActor actor, IClock clock)
    {
        Actor = actor;
        _clock = clock;
        _spinning = actor as ISpinningActor;
        _thread = NewThread(actor.Name, Run);
    }

    private enum State
    {
        Running,
        Parked,

        /// <summary>The thread is parked, and stays so while another one runs the actor.</summary>
        Borrowed,
    }

    public IActor Actor { get; }

    public long WakeUps => Interlocked.Read(ref _wakeUps);

    /// <summary>Whether the thread sleeps and nothing has woken it.</summary>
    public bool IsAsleep => _state == State.Parked && !IsSignalled;

    public bool HasEnded => !_thread.IsAlive;

    /// <summary>Whether the thread also waits for its alarm. Until then it can still notice a signal, and run the turn itself.</summary>
    public bool IsWaiting => IsAsleep && _thread.ThreadState.HasFlag(ThreadState.WaitSleepJoin);

    private bool IsSignalled => Volatile.Read(ref _signalled) == 1;

    /// <summary>Creates a thread on which any actor can run.</summary>
    public static Thread NewThread(string name, ThreadStart run) => new(run, StackBytes) { IsBackground = true, Name = name };

    public void Start() => _thread.UnsafeStart();

    public void Wake()
    {
        if (Interlocked.Exchange(ref _signalled, 1) == 0 && _state == State.Parked && Handoff.Current?.TryTake(this) != true)
            RouseIfParked();
    }

    public void WakeAt(long monotonicMs)
    {
        Interlocked.Exchange(ref _wakeAtMs, monotonicMs);
        if (_state != State.Running && monotonicMs < Interlocked.Read(ref _sleepsUntilMs))
            _alarm.Set();
    }

    /// <summary>Stops the thread, and returns when no turn is running. When called within a turn, that turn is the last one.</summary>
    public void Stop() => Stop(Timeout.InfiniteTimeSpan);

    /// <summary>Like <see cref="Stop()"/>, but an actor that was woken gets its turn first.</summary>
    public void Finish(TimeSpan patience)
    {
        if (!_stopping)
            _finishes = true;
        Stop(patience);
    }

    private void Stop(TimeSpan patience)
    {
        _stopping = true;
        _alarm.Set();
        if (Thread.CurrentThread != _thread)
            _thread.Join(patience);
    }

    /// <summary>Runs turns on the calling thread if the actor is still parked, and returns how many.</summary>
    public int RunHere(int turnsMax, Handoff handoff)
    {
        if (Interlocked.CompareExchange(ref _state, State.Borrowed, State.Parked) != State.Parked)
            return 0;
        var actor = (IHandoffActor)Actor;
        int turns = 0;
        bool hasMore = IsSignalled;
        while (hasMore && turns < turnsMax && !_stopping && actor.AllowsHandoff && !(actor.Blocks && handoff.IsPending))
        {
            turns++;
            hasMore = Turn() || IsSignalled;
        }

        if (hasMore)
            Volatile.Write(ref _signalled, 1);
        Interlocked.Exchange(ref _state, State.Parked);
        if (_stopping || (IsSignalled && !handoff.TryTake(this)))
            _alarm.Set();
        return turns;
    }

    /// <summary>Wakes the thread for a signal that a <see cref="Handoff"/> has taken over and doesn't serve.</summary>
    public void RouseIfParked()
    {
        if (_state == State.Parked)
            _alarm.Set();
    }

    private void Run()
    {
        // An actor that waits for the disk has nothing urgent to do, so its thread can serve the actors that it wakes.
        Handoff? handoff = Actor is IHandoffActor { Blocks: true } ? Handoff.Begin() : null;

        // Wait for the first signal: before it, the actor may not have its wake handle yet.
        Park();
        while (!_stopping)
        {
            bool hasWorked = Turn();
            handoff?.Run();
            if (!hasWorked && !SignalledWhileSpinning())
                Park();
        }

        if (_finishes && IsSignalled)
        {
            Turn();
            handoff?.Release();
        }
    }

    private bool Turn()
    {
        Interlocked.Exchange(ref _signalled, 0);
        if (_clock.MonotonicMs >= Interlocked.Read(ref _wakeAtMs))
            Interlocked.Exchange(ref _wakeAtMs, long.MaxValue);
        return Actor.RunOnce();
    }

    private bool SignalledWhileSpinning()
    {
        if (!SpinningPays || _spinning is not { ExpectsWorkSoon: true })
            return false;
        long until = _clock.MonotonicUs + SpinUsMax;
        do
        {
            if (IsSignalled)
                return true;
            Thread.SpinWait(8);
        }
        while (_clock.MonotonicUs < until);
        return false;
    }

    private void Park()
    {
        // Each exchange here orders its write before the reads that follow. Wake, WakeAt and RunHere write and read in the opposite order,
        // so at least one of two threads sees the other's write.
        Interlocked.Exchange(ref _state, State.Parked);
        while (true)
        {
            long wakeAtMs = Interlocked.Read(ref _wakeAtMs);
            long leftMs = wakeAtMs - _clock.MonotonicMs;
            if (IsSignalled || _stopping || leftMs <= 0)
            {
                // If the actor is borrowed, its borrower sees the signal.
                Interlocked.Exchange(ref _sleepsUntilMs, long.MaxValue);
                if (!_stopping)
                    Interlocked.Exchange(ref _signalled, 1);
                if (Interlocked.CompareExchange(ref _state, State.Running, State.Parked) == State.Parked)
                    break;
                _alarm.WaitOne();
                continue;
            }

            Interlocked.Exchange(ref _sleepsUntilMs, wakeAtMs);
            if (Interlocked.Read(ref _wakeAtMs) >= wakeAtMs)
                _alarm.WaitOne(wakeAtMs == long.MaxValue ? Timeout.Infinite : (int)Math.Min(leftMs, int.MaxValue));
        }

        Interlocked.Increment(ref _wakeUps);
    }
}
