using System.Collections.Concurrent;

namespace ReplicatedState.Client;

/// <summary>Continues the callers of settled attempts on the thread pool, many in one work item.</summary>
/// <remarks>
/// Replies arrive in batches. With a work item for each, what a caller queues would run before the next caller, so a server would flush
/// each of its own replies alone. Whenever a caller runs while others wait, another work item is queued: one that blocks holds up nobody.
/// </remarks>
internal sealed class SettledReplies : IThreadPoolWorkItem
{
    /// <summary>Other work of the pool gets its turn after this many callers, or when the system's coarse clock has moved.</summary>
    private const int TurnMax = 256;

    private readonly ConcurrentQueue<IThreadPoolWorkItem> _waiting = new();
    private readonly PoolDelay _delay = new();
    private long _queuedAtMs;
    private bool _isQueued;

    public static SettledReplies Shared { get; } = new();

#pragma warning disable RS0030 // Only fairness and messages depend on this time, and simulations don't use the thread pool.
    private static long NowMs => Environment.TickCount64;
#pragma warning restore RS0030

    /// <inheritdoc cref="PoolDelay.Within"/>
    public long? DelayWithin(TimeSpan age) => _delay.Within(age, NowMs);

    public void Add(IThreadPoolWorkItem reply)
    {
        _waiting.Enqueue(reply);
        EnsureQueued();
    }

    void IThreadPoolWorkItem.Execute()
    {
        (long queuedAtMs, long beganMs) = (_queuedAtMs, NowMs);

        // The fence makes Add either see the flag cleared, or have its reply seen here.
        Interlocked.Exchange(ref _isQueued, false);
        _delay.Note(queuedAtMs, beganMs);
        if (!_waiting.TryDequeue(out IThreadPoolWorkItem? reply))
            return;
        if (!_waiting.IsEmpty)
            EnsureQueued();
        int left = TurnMax;
        do
            reply.Execute();
        while (--left > 0 && NowMs == beganMs && _waiting.TryDequeue(out reply));
    }

    private void EnsureQueued()
    {
        if (Interlocked.Exchange(ref _isQueued, true))
            return;
        _queuedAtMs = NowMs;
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }
}
