using ReplicatedState.Runtime.Apply;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Decides whether queries run on their caller's thread, by the time that earlier ones took there. That thread may be reading a stream with
/// calls for other machines, or belong to the thread pool. Any thread; a lost update only delays a pause.
/// </summary>
internal sealed class CallerPace
{
    /// <summary>With this, slow queries take a hundredth of their callers' time, unless quick ones shorten the pause.</summary>
    private const int PauseFactor = 100;

    /// <summary>Pauses are limited, because the whole process may have stood still during a query.</summary>
    private const long PauseUsMax = 60_000_000;

    private const long BriefPauseUsMax = 5_000_000;

    /// <summary>A pause costs in proportion to the queries that it sends to the worker, so those shorten it.</summary>
    private const long CreditUsPerQuery = 500;

    private long _pausedUntilUs;
    private long _slowEndedUs;

    public bool Allows(long nowUs) => nowUs >= Volatile.Read(ref _pausedUntilUs);

    /// <summary>Records a query. One slow query proves nothing: it may have been compiled or interrupted. Two in a row do.</summary>
    public void Count(long beganUs, long tookUs)
    {
        bool isSlow = tookUs >= CallTimes.LongUs;
        long slowEndedUs = Volatile.Read(ref _slowEndedUs);
        if (isSlow != (slowEndedUs > 0))
            Volatile.Write(ref _slowEndedUs, isSlow ? beganUs + tookUs : 0);
        else if (isSlow && beganUs >= slowEndedUs) // one pause of the process may have hit both
            Pause(beganUs, tookUs, PauseUsMax);
    }

    /// <summary>Records a query that has succeeded, on whichever thread.</summary>
    public void CountAnywhere(long beganUs, long tookUs)
    {
        if (tookUs <= CallTimes.QuickUsMax && !Allows(beganUs))
            Interlocked.Add(ref _pausedUntilUs, -CreditUsPerQuery);
    }

    /// <summary>Pauses after a single slow query.</summary>
    public void PauseBriefly(long beganUs, long tookUs) => Pause(beganUs, tookUs, BriefPauseUsMax);

    private void Pause(long beganUs, long tookUs, long pauseUsMax) =>
        Volatile.Write(ref _pausedUntilUs, beganUs + tookUs + Math.Min(tookUs * PauseFactor, pauseUsMax));
}
