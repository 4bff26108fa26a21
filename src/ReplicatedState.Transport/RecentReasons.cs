namespace ReplicatedState.Transport;

/// <summary>The reasons that were logged for one lasting failure. It can alternate between several. Not safe for concurrent use.</summary>
internal sealed class RecentReasons(TimeProvider time)
{
    private const int ReasonsMax = 16;

    /// <summary>The time between further reasons. A text with a request id or a date is new at each attempt.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(5);

    private readonly Queue<string> _reasons = new();
    private long _addedAt;

    /// <summary>Notes a reason, and returns whether to log it.</summary>
    public bool Add(string reason)
    {
        if (_reasons.Contains(reason) || (_reasons.Count == ReasonsMax && time.GetElapsedTime(_addedAt) < Pause))
            return false;
        if (_reasons.Count == ReasonsMax)
            _reasons.Dequeue();
        _reasons.Enqueue(reason);
        _addedAt = time.GetTimestamp();
        return true;
    }

    /// <summary>The failure has ended.</summary>
    public void Clear() => _reasons.Clear();
}
