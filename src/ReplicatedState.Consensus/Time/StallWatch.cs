namespace ReplicatedState.Consensus;

/// <summary>
/// Detects that a node stood still, from clocks that are read at least once a tick. If both clocks jumped, the process didn't run. If the
/// wall clock advanced by more than the monotonic one, the machine was suspended, which stops the monotonic clock. Setting the wall clock
/// looks the same, and costs no more than a round of heartbeats.
/// </summary>
/// <remarks>
/// Two cases go undetected. Suspensions that add up to less than half a tick: leases are shortened by a whole tick to make up for them. And
/// a suspension after which the wall clock is still wrong: don't use leases on a machine whose hypervisor doesn't set the clock when it
/// resumes.
/// </remarks>
/// <param name="tickMs">The longest normal interval between two readings, in milliseconds.</param>
/// <param name="start">The first reading.</param>
public sealed class StallWatch(int tickMs, ClockReading start)
{
    private readonly int _tickMs = tickMs > 0
        ? tickMs
        : throw new ArgumentOutOfRangeException(nameof(tickMs), tickMs, "A tick takes at least a millisecond.");
    private ClockReading _last = start;

    /// <summary>
    /// The smallest lead of the wall clock over the monotonic clock since the last stall. Measured against it, short suspensions add up.
    /// </summary>
    private long _leastAheadMs = start.WallMs - start.MonotonicMs;

    /// <summary>
    /// Whether a reading shows a stall since the last one. Doesn't record the reading, so the next call of <see cref="IsStall"/> still
    /// reports the stall.
    /// </summary>
    public bool WouldBeStall(in ClockReading now) =>
        now.WallMs - now.MonotonicMs - _leastAheadMs > Math.Max(1, _tickMs / 2)
        || Math.Max(now.MonotonicMs - _last.MonotonicMs, now.WallMs - _last.WallMs) / _tickMs > 1;

    /// <summary>
    /// Ends a pause in which no readings were due. The pause is no stall, but <see cref="IsStall"/> still reports a suspension during it.
    /// </summary>
    public void SkipTo(in ClockReading now) => _last = now;

    /// <summary>
    /// Records the next reading. Returns true if the node stood still: call <see cref="RaftCore.OnClockStall"/> before anything else.
    /// </summary>
    /// <param name="now">The reading.</param>
    /// <param name="missedTicks">The number of ticks that were missed since the last reading.</param>
    public bool IsStall(in ClockReading now, out int missedTicks)
    {
        long passedMs = Math.Max(now.MonotonicMs - _last.MonotonicMs, now.WallMs - _last.WallMs);
        long aheadMs = now.WallMs - now.MonotonicMs;
        bool wasSuspended = aheadMs - _leastAheadMs > Math.Max(1, _tickMs / 2);
        _last = now;
        _leastAheadMs = wasSuspended ? aheadMs : Math.Min(_leastAheadMs, aheadMs);
        missedTicks = (int)Math.Clamp((passedMs / _tickMs) - 1, 0, int.MaxValue);
        return wasSuspended || missedTicks > 0;
    }
}
