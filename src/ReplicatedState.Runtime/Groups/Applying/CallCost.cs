namespace ReplicatedState.Runtime.Groups;

/// <summary>The time that an entry, a query or a hand-over has taken lately. Owned by the shard.</summary>
internal sealed class CallCost
{
    /// <summary>The average covers about so many calls. A single pause then has little weight, and is soon forgotten.</summary>
    private const int CallsMax = 256;

    private int _calls;

    /// <summary>The moving average; 0 before the first call.</summary>
    public double AverageUs { get; private set; }

    /// <summary>Whether a call was counted.</summary>
    public bool IsKnown => _calls > 0;

    /// <summary>How many calls the machine can be expected to make in a time.</summary>
    public long CallsWithin(long timeUs) => (long)(timeUs / Math.Max(1, AverageUs));

    /// <summary>Halves the average, because its cause has ended.</summary>
    public void Fade() => AverageUs /= 2;

    /// <summary>Forgets all calls but some recent ones.</summary>
    public void Restart(int calls, long elapsedUs) => (_calls, AverageUs) = (calls, (double)elapsedUs / calls);

    /// <summary>Records that some calls were made.</summary>
    public void Count(int calls, long elapsedUs)
    {
        if (calls == 0)
            return;
        _calls = Math.Min(CallsMax, _calls + calls);
        AverageUs += (elapsedUs - (calls * AverageUs)) / Math.Max(_calls, calls);
    }
}
