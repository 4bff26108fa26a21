namespace ReplicatedState.Runtime.Node;

/// <summary>Limits a message that a lasting trouble would repeat for each call. Any thread.</summary>
internal sealed class OnceAMinute
{
    private const long IntervalUs = 60_000_000;
    private long _nextUs = long.MinValue;

    /// <summary>True for the first caller, and then for one in each minute.</summary>
    public bool IsDue(long nowUs)
    {
        long dueUs = Volatile.Read(ref _nextUs);
        return nowUs >= dueUs && Interlocked.CompareExchange(ref _nextUs, nowUs + IntervalUs, dueUs) == dueUs;
    }
}
