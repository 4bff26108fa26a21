namespace ReplicatedState.Runtime.Scheduling;

/// <summary>
/// The production scheduler: one dedicated thread per actor, which is parked while the actor has nothing to do. There is no timer; a parked
/// thread wakes itself. On a node with one shard, a thread that is about to wait may run the actor that it has woken.
/// </summary>
public sealed class ThreadedScheduler(IClock clock) : IScheduler, IDisposable
{
    private readonly Lock _gate = new();
    private readonly List<ActorThread> _threads = [];
    private bool _disposed;

    /// <summary>How long <see cref="Dispose"/> waits in all. As a background thread, a hung one holds no process.</summary>
    internal TimeSpan Patience { get; set; } = Timeout.InfiniteTimeSpan;

    /// <inheritdoc/>
    public IWakeHandle Add(IActor actor)
    {
        ArgumentNullException.ThrowIfNull(actor);
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            var thread = new ActorThread(actor, clock);
            thread.Start(); // first, because nothing can wait for a thread that the system has refused
            _threads.Add(thread);
            return thread;
        }
    }

    /// <inheritdoc/>
    public void Remove(IActor actor)
    {
        ActorThread? thread;
        lock (_gate)
            thread = Find(actor);
        thread?.Stop();

        // An actor that removes itself is still in its turn. Its thread stays listed, so that Dispose waits for it.
        lock (_gate)
            _threads.RemoveAll(static listed => listed.HasEnded);
    }

    /// <summary>How often the actor's thread left its park, after a signal or at a requested time. For tests and metrics.</summary>
    public long WakeUps(IActor actor)
    {
        lock (_gate)
            return Find(actor)?.WakeUps ?? 0;
    }

    /// <summary>
    /// Stops all threads, and waits for them. An actor that was woken gets its turn first, so a node that was disposed has closed its data
    /// directory when this returns.
    /// </summary>
    public void Dispose()
    {
        ActorThread[] threads;
        lock (_gate)
        {
            _disposed = true;
            threads = [.. _threads];
        }

        long beganMs = clock.MonotonicMs;
        foreach (ActorThread thread in threads)
        {
            TimeSpan left = Patience - TimeSpan.FromMilliseconds(clock.MonotonicMs - beganMs);
            thread.Finish(Patience == Timeout.InfiniteTimeSpan ? Patience : left > TimeSpan.Zero ? left : TimeSpan.Zero);
        }
    }

    private ActorThread? Find(IActor actor) => _threads.FindLast(thread => ReferenceEquals(thread.Actor, actor));
}
