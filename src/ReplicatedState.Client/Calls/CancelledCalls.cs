namespace ReplicatedState.Client.Calls;

/// <summary>
/// Notices when calls of one kind only end by cancellation. Callers with short deadlines cancel before any attempt fails, so no single call
/// shows that its node is faulty. Safe for concurrent use.
/// </summary>
internal sealed class CancelledCalls(TimeProvider time)
{
    private const long None = long.MinValue;

    /// <summary>When the first call since the last result was cancelled.</summary>
    private long _firstAt = None;

    public void NoteResult()
    {
        if (Volatile.Read(ref _firstAt) != None)
            Volatile.Write(ref _firstAt, None);
    }

    /// <summary>Notes a cancelled call. Returns true for one caller each time that a period has passed without a result.</summary>
    public bool NoteCancelled(TimeSpan period)
    {
        long now = time.GetTimestamp();
        long firstAt = Interlocked.CompareExchange(ref _firstAt, now, None);
        return firstAt != None
            && time.GetElapsedTime(firstAt, now) >= period
            && Interlocked.CompareExchange(ref _firstAt, now, firstAt) == firstAt;
    }
}
