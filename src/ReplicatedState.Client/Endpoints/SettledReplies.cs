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
    private bool _isQueued;

    public static SettledReplies Shared { get; } = new();

    public void Add(IThreadPoolWorkItem reply)
    {
        _waiting.Enqueue(reply);
        EnsureQueued();
    }

    void IThreadPoolWorkItem.Execute()
    {
        // The fence makes Add either see the flag cleared, or have its reply seen here.
        Interlocked.Exchange(ref _isQueued, false);
        if (!_waiting.TryDequeue(out IThreadPoolWorkItem? reply))
            return;
        if (!_waiting.IsEmpty)
            EnsureQueued();
#pragma warning disable RS0030 // Only fairness depends on this time, and simulations don't use the thread pool.
        long began = Environment.TickCount64;
        int left = TurnMax;
        do
            reply.Execute();
        while (--left > 0 && Environment.TickCount64 == began && _waiting.TryDequeue(out reply));
#pragma warning restore RS0030
    }

    private void EnsureQueued()
    {
        if (!Interlocked.Exchange(ref _isQueued, true))
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }
}
