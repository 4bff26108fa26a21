namespace ReplicatedState.Runtime.Scheduling;

/// <summary>
/// The thread of one actor. It runs turns while there is work, spins for a moment when the actor expects more, then parks.
/// </summary>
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

    private readonly object _gate = new();
    private readonly IClock _clock;
    private readonly ISpinningActor? _spinning;
    private readonly Thread _thread;
    private int _signalled;
    private int _parked;
    private long _wakeAtMs = long.MaxValue;
    private long _wakeUps;
    private volatile bool _stopping;

    public ActorThread(IActor actor, IClock clock)
    {
        Actor = actor;
        _clock = clock;
        _spinning = actor as ISpinningActor;
        _thread = new Thread(Run, StackBytes) { IsBackground = true, Name = actor.Name };
    }

    public IActor Actor { get; }

    public long WakeUps => Interlocked.Read(ref _wakeUps);

    /// <summary>Whether the thread sleeps and nothing has woken it.</summary>
    public bool IsAsleep => Volatile.Read(ref _parked) == 1 && Volatile.Read(ref _signalled) == 0;

    public void Start() => _thread.UnsafeStart();

    public void Wake()
    {
        if (Interlocked.Exchange(ref _signalled, 1) == 0)
            PulseIfParked();
    }

    public void WakeAt(long monotonicMs)
    {
        long previousMs = Interlocked.Exchange(ref _wakeAtMs, monotonicMs);
        if (Thread.CurrentThread != _thread && monotonicMs < previousMs)
            PulseIfParked();
    }

    /// <summary>Stops the thread, and returns when no turn is running. When called within a turn, that turn is the last one.</summary>
    public void Stop()
    {
        _stopping = true;
        lock (_gate)
            Monitor.Pulse(_gate);
        if (Thread.CurrentThread != _thread)
            _thread.Join();
    }

    private void Run()
    {
        // Wait for the first signal: before it, the actor may not have its wake handle yet.
        Park();
        while (!_stopping)
        {
            Interlocked.Exchange(ref _signalled, 0);
            if (_clock.MonotonicMs >= Interlocked.Read(ref _wakeAtMs))
                Interlocked.Exchange(ref _wakeAtMs, long.MaxValue);
            if (Actor.RunOnce() || SignalledWhileSpinning())
                continue;
            Park();
        }
    }

    private bool SignalledWhileSpinning()
    {
        if (!SpinningPays || _spinning is not { ExpectsWorkSoon: true })
            return false;
        long until = _clock.MonotonicUs + SpinUsMax;
        do
        {
            if (Volatile.Read(ref _signalled) == 1)
                return true;
            Thread.SpinWait(8);
        }
        while (_clock.MonotonicUs < until);
        return false;
    }

    private void Park()
    {
        lock (_gate)
        {
            // The exchange orders the write of _parked before the read of _signalled. Wake does the same two steps in the opposite order,
            // so at least one of the threads sees the other's write.
            Interlocked.Exchange(ref _parked, 1);
            while (Volatile.Read(ref _signalled) == 0 && !_stopping)
            {
                long wakeAt = Interlocked.Read(ref _wakeAtMs);
                if (wakeAt == long.MaxValue)
                {
                    Monitor.Wait(_gate);
                    continue;
                }

                long left = wakeAt - _clock.MonotonicMs;
                if (left <= 0)
                    break;
                Monitor.Wait(_gate, (int)Math.Min(left, int.MaxValue));
            }

            Interlocked.Exchange(ref _parked, 0);
        }

        Interlocked.Increment(ref _wakeUps);
    }

    private void PulseIfParked()
    {
        if (Volatile.Read(ref _parked) == 0)
            return;
        lock (_gate)
            Monitor.Pulse(_gate);
    }
}
