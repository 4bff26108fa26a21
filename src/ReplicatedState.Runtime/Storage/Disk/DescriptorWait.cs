namespace ReplicatedState.Runtime.Storage;

/// <summary>
/// Outlasts a brief lack of file descriptors, which a burst of the application's connections can cause. To the node, it is a slow disk.
/// </summary>
internal static class DescriptorWait
{
    private const int WaitMsMax = 10_000;
    private const int PauseMs = 20;

    /// <summary>Repeats an operation for ten seconds while it finds no free descriptor.</summary>
    /// <param name="operation">Must be safe to repeat after that error. A failed write or sync is not.</param>
    /// <param name="pause">Waits that many milliseconds.</param>
    public static T Repeat<T>(Func<T> operation, Action<int> pause)
    {
        for (int waitedMs = 0; ; waitedMs += PauseMs)
        {
            try
            {
                return operation();
            }
            catch (StorageFailedException shortage) when (shortage.IsOutOfDescriptors && waitedMs < WaitMsMax)
            {
                pause(PauseMs);
            }
        }
    }
}
