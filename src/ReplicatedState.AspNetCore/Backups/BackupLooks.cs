namespace ReplicatedState.AspNetCore.Backups;

/// <summary>Decides when the schedule looks again. Each look wakes an idle node, and one for a due backup reads its status.</summary>
internal sealed class BackupLooks
{
    private const long DelayMsMin = 250;
    private const long DelayMsMax = 5000;
    private long _dueDelayMs;

    /// <summary>
    /// Until a backup is due, only a step of the wall clock needs a look. A due one may wait long for a leader, a target or another node's
    /// turn, so the delay doubles.
    /// </summary>
    /// <param name="dueInMs">The time until the next backup is due; null if no earlier one is known.</param>
    /// <param name="pauseMs">The schedule's shortest pause. The doubling ends at a twentieth of it.</param>
    public TimeSpan NextDelay(long? dueInMs, long pauseMs)
    {
        _dueDelayMs = dueInMs > 0 ? 0 : Math.Max(DelayMsMin, Math.Min(2 * _dueDelayMs, pauseMs / 20));
        return TimeSpan.FromMilliseconds(Math.Clamp(dueInMs > 0 ? dueInMs.Value : _dueDelayMs, DelayMsMin, DelayMsMax));
    }
}
