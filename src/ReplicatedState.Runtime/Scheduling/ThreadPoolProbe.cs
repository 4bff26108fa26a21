namespace ReplicatedState.Runtime.Scheduling;

/// <summary>Finds out whether the process's thread pool takes up new work. It wakes no thread of an idle pool.</summary>
internal sealed class ThreadPoolProbe : IThreadPoolWorkItem
{
    private volatile bool _isQueued;

    /// <summary>Whether the work item that an earlier call has queued still waits. For one thread.</summary>
    public bool IsWaiting()
    {
        if (_isQueued)
            return true;
        if (ThreadPool.PendingWorkItemCount > 0)
        {
            _isQueued = true;
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }

        return false;
    }

    void IThreadPoolWorkItem.Execute() => _isQueued = false;
}
