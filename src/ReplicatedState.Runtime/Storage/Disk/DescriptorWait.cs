namespace ReplicatedState.Runtime.Storage;

/// <summary>
/// Outlasts a brief lack of file descriptors, which a burst of the application's connections can cause. To the node, it is a slow disk.
/// Safe for concurrent use.
/// </summary>
/// <param name="pause">Waits that many milliseconds.</param>
internal sealed class DescriptorWait(Action<int> pause)
{
    private const int WaitMsMax = 10_000;
    private const int PauseMs = 20;
    private volatile bool _isLasting;

    /// <summary>
    /// Repeats an operation for ten seconds while it finds no free descriptor. After such a failure nobody waits until an operation has
    /// succeeded, because callers that survive the error have other work to do.
    /// </summary>
    /// <param name="operation">Must be safe to repeat after that error. A failed write or sync is not.</param>
    public T Repeat<T>(Func<T> operation)
    {
        for (int waitedMs = 0; ; waitedMs += PauseMs)
        {
            try
            {
                T result = operation();
                _isLasting = false;
                return result;
            }
            catch (StorageFailedException shortage) when (shortage.IsOutOfDescriptors)
            {
                if (waitedMs >= WaitMsMax)
                    _isLasting = true;
                if (_isLasting)
                    throw;
                pause(PauseMs);
            }
        }
    }
}
