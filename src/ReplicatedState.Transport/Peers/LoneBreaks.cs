namespace ReplicatedState.Transport.Peers;

/// <summary>
/// Counts how often a lane breaks in a row while the control lane stays open, as behind a proxy that limits sizes. Each new stream would
/// get the same large frame. One caller at a time.
/// </summary>
internal sealed class LoneBreaks(TimeSpan delay, TimeSpan delayMax)
{
    /// <summary>The break that is reported. Later ones lengthen the pause.</summary>
    public const int Reported = 4;

    /// <summary>Longer than pings take to find a dead connection.</summary>
    private static readonly TimeSpan HealthyAge = TimeSpan.FromSeconds(30);

    private long _controlOpenings;

    /// <summary>The breaks in a row.</summary>
    public long Count { get; private set; }

    /// <summary>Counts a break, and returns the pause before the lane is opened again.</summary>
    /// <param name="age">How long the lane was up.</param>
    /// <param name="controlOpenings">How often the control lane has come up so far.</param>
    public TimeSpan Add(TimeSpan age, long controlOpenings)
    {
        Count = controlOpenings == _controlOpenings && age < HealthyAge ? Count + 1 : 1;
        _controlOpenings = controlOpenings;
        double intervalMs = Math.Min(delay.TotalMilliseconds * Math.Pow(2, Count - Reported), delayMax.TotalMilliseconds);
        return TimeSpan.FromMilliseconds(Math.Max(delay.TotalMilliseconds, intervalMs - age.TotalMilliseconds));
    }
}
