using System.Collections.Immutable;

namespace ReplicatedState.Consensus;

/// <summary>
/// Stamps entries with the log's time: the median of the voters' wall clocks. Each clock is carried forward by the leader's monotonic clock
/// since it was reported. A stamp is never less than the one before. While the median is behind the log, time advances at half speed, so
/// that it neither stops nor jumps.
/// </summary>
internal sealed class LogClock(RaftId self)
{
    private long _lastMonotonicMs;

    /// <summary>Starts to stamp, when this node becomes leader.</summary>
    public void Start(ClockReading now) => _lastMonotonicMs = now.MonotonicMs;

    /// <summary>Returns the stamp of the next entry.</summary>
    /// <param name="previousMs">The stamp of the last entry of the log.</param>
    /// <param name="now">The leader's clocks.</param>
    /// <param name="voters">The voters whose clocks count.</param>
    /// <param name="progress">The clocks that they reported.</param>
    public long Stamp(long previousMs, ClockReading now, ImmutableArray<RaftId> voters, ProgressTable progress)
    {
        (long stampMs, _lastMonotonicMs) = Next(previousMs, now, voters, progress);
        return stampMs;
    }

    /// <summary>What <see cref="Stamp"/> would return, and the monotonic time that this stamp accounts for.</summary>
    public (long StampMs, long MonotonicMs) Next(long previousMs, ClockReading now, ImmutableArray<RaftId> voters, ProgressTable progress)
    {
        long medianMs = Median(now, voters, progress);
        if (medianMs > previousMs)
            return (medianMs, now.MonotonicMs);

        // The remainder of an odd number counts for the next stamp.
        long halfMs = Math.Max(0, now.MonotonicMs - _lastMonotonicMs) / 2;
        return (previousMs + halfMs, _lastMonotonicMs + (2 * halfMs));
    }

    /// <summary>A member's current wall clock, estimated from its last report; null before the first report.</summary>
    public static long? Estimate(in ClockReading reported, in ClockReading now) =>
        reported.WallMs == 0 ? null : reported.WallMs + Math.Max(0, now.MonotonicMs - reported.MonotonicMs);

    /// <summary>
    /// The median of the known clocks. Of an even number, it is the lower one, so that a single clock that runs ahead never moves it.
    /// </summary>
    public long Median(in ClockReading now, ImmutableArray<RaftId> voters, ProgressTable progress)
    {
        Span<long> clocks = voters.Length <= 32 ? stackalloc long[voters.Length] : new long[voters.Length];
        int known = 0;
        foreach (RaftId voter in voters)
        {
            long? clock = voter == self ? now.WallMs : progress.Find(voter) is { } p ? Estimate(p.ReportedClock, now) : null;
            if (clock is { } value)
                clocks[known++] = value;
        }

        if (known == 0)
            return now.WallMs;
        clocks = clocks[..known];
        clocks.Sort();
        return clocks[(known - 1) / 2];
    }
}
