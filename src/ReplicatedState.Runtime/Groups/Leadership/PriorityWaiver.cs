namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// How long a voter's priority doesn't count after it has yielded leadership. The load of a leader may have caused its trouble: then it
/// seems healthy as a follower, and would get leadership back at once. So the time doubles with each yield.
/// </summary>
/// <param name="firstMs">The time after a first yield.</param>
internal sealed class PriorityWaiver(long firstMs)
{
    private const long WaiverMsMax = 10 * 60_000;
    private long _lengthMs;

    public long UntilMs { get; private set; } = long.MinValue;

    public bool Holds(long nowMs) => nowMs < UntilMs;

    /// <summary>Begins a waiver. Attempts during one don't lengthen it, and a long time without trouble forgets the earlier ones.</summary>
    public void OnYield(long nowMs)
    {
        if (Holds(nowMs))
            return;
        _lengthMs = nowMs - WaiverMsMax > UntilMs ? firstMs : Math.Min(2 * _lengthMs, WaiverMsMax);
        UntilMs = nowMs + _lengthMs;
    }
}
