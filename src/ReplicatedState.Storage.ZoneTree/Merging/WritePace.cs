namespace ReplicatedState.Storage.ZoneTree;

/// <summary>
/// Slows down the writes that outrun one merge. They get half of their memory at once, and the rest as the merge proceeds. Otherwise they
/// would use it up, and stand still until the merge ends. Storage thread only.
/// </summary>
/// <param name="aheadBytesMax">The memory for rows that are written during the merge.</param>
/// <param name="progress">The share of its rows that the merge has written.</param>
/// <param name="waitForEnd">Waits for at most some milliseconds, and tells whether the merge has ended.</param>
internal sealed class WritePace(long aheadBytesMax, Func<double> progress, Func<int, bool> waitForEnd)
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
        for (int waitedMs = 0; waitedMs < WaitMsMax; waitedMs += StepMs)
        {
            if (aheadBytes <= AllowedBytes || waitForEnd(StepMs))
                return;
        }

        // Without progress, the small writes of many groups share one wait. A vote may be queued behind them.
        _grantedBytes = aheadBytes + (aheadBytesMax / 256);
    }
}
