namespace ReplicatedState.Storage.ZoneTree;

/// <summary>
/// Slows down the writes that outrun one merge. They get half of their memory at once, and the rest as the merge proceeds. Otherwise they
/// would use it up, and stand still until the merge ends. Storage thread only.
/// </summary>
/// <param name="aheadBytesMax">The memory for rows that are written during the merge.</param>
/// <param name="progress">The share of its rows that the merge has written.</param>
/// <param name="waitForEnd">Waits for at most some milliseconds, and tells whether the merge has ended.</param>
/// <param name="time">Times the waits, which take eight times as long as asked for on Windows.</param>
internal sealed class WritePace(long aheadBytesMax, Func<double> progress, Func<int, bool> waitForEnd, TimeProvider time)
{
    /// <summary>Well below an election timeout.</summary>
    public const int WaitMsMax = 200;

    private const int StepMs = 2;
    private long _grantedBytes;

    /// <summary>The last eighth is for the syncs and deletions behind the merge's last row.</summary>
    private long AllowedBytes => Math.Max(_grantedBytes, (long)(aheadBytesMax * (4 + (3 * progress())) / 8));

    /// <summary>Called before entries are written, with the bytes that wait for the next merge.</summary>
    public void Wait(long aheadBytes)
    {
        for (long began = time.GetTimestamp(); time.GetElapsedTime(began).TotalMilliseconds < WaitMsMax;)
        {
            if (aheadBytes <= AllowedBytes || waitForEnd(StepMs))
                return;
        }

        // Without progress, the small writes of many groups share one wait. A vote may be queued behind them.
        _grantedBytes = aheadBytes + (aheadBytesMax / 256);
    }
}
