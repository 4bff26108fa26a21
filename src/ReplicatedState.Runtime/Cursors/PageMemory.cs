namespace ReplicatedState.Runtime.Cursors;

/// <summary>
/// Counts the memory of all pages that a node keeps, including those of results that are still being written. Safe for concurrent use.
/// </summary>
internal sealed class PageMemory(long bytesMax)
{
    private long _bytes;

    /// <summary>The reserved memory in bytes.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Reserves a number of bytes. A result that is alone may exceed the limit, or it would be refused for ever.</summary>
    /// <param name="bytes">The bytes to reserve.</param>
    /// <param name="held">The bytes that the same result has reserved before.</param>
    /// <exception cref="OverloadedException">Less memory than that is left.</exception>
    public void Take(long bytes, long held)
    {
        long taken = Interlocked.Add(ref _bytes, bytes);
        if (taken <= bytesMax || taken == held + bytes)
            return;
        Interlocked.Add(ref _bytes, -bytes);
        throw new OverloadedException(
            $"The node keeps {taken - bytes} bytes of results that their clients have not taken yet, and may keep {bytesMax}: "
            + $"there is no room for {bytes} more.");
    }

    /// <summary>Returns reserved bytes.</summary>
    public void Give(long bytes) => Interlocked.Add(ref _bytes, -bytes);
}
