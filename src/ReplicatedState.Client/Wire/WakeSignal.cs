using System.Threading.Tasks.Sources;

namespace ReplicatedState.Client.Wire;

/// <summary>Wakes the loop that writes a stream. It allocates no memory.</summary>
/// <param name="isDeferred">
/// False: the loop continues on the thread that calls <see cref="Set"/>, for items that are batches already. True: it continues behind the
/// work that waits in the thread pool, so that one write takes all the items that this work adds.
/// </param>
internal sealed class WakeSignal(bool isDeferred = false) : IValueTaskSource, IThreadPoolWorkItem
{
    private const int Idle = 0;
    private const int Signalled = 1;
    private const int Waiting = 2;
    private ManualResetValueTaskSourceCore<bool> _core;
    private int _state;

    /// <summary>Completes at the next signal, or at once if there was one since the last wait. For a single waiter.</summary>
    public ValueTask WaitAsync()
    {
        _core.Reset();
        if (Interlocked.CompareExchange(ref _state, Waiting, Idle) == Idle)
            return new ValueTask(this, _core.Version);
        Interlocked.Exchange(ref _state, Idle); // a fence, so that the waiter then sees the item of a signal that this erases
        return ValueTask.CompletedTask;
    }

    /// <summary>Wakes the loop. Don't call it while holding a lock, because the loop may run before this method returns.</summary>
    public void Set()
    {
        while (true)
        {
            switch (Interlocked.CompareExchange(ref _state, Signalled, Idle))
            {
                case Idle or Signalled:
                    return;
                case Waiting when Interlocked.CompareExchange(ref _state, Idle, Waiting) == Waiting:
                    if (isDeferred)
                        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
                    else
                        _core.SetResult(true);
                    return;
            }
        }
    }

    void IThreadPoolWorkItem.Execute() => _core.SetResult(true);

    void IValueTaskSource.GetResult(short token) => _core.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _core.GetStatus(token);

    void IValueTaskSource.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);
}
