using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Learns from cancellations in which order waiting calls should be served. Owned by the shard.</summary>
/// <remarks>
/// If callers give up before their deadlines, the oldest call of a long queue is cancelled just before its reply. So the newest go first
/// then. A call that has outlasted the recently cancelled ones has a patient caller, and keeps its place.
/// </remarks>
internal sealed class CallerPatience
{
    private const long MemoryUs = 1_000_000;

    /// <summary>Callers with the same timeout give up after slightly different waits here.</summary>
    private const double Margin = 1.25;

    private long _longestWaitUs;
    private long _earlierLongestWaitUs;
    private long _periodEndsUs = long.MinValue;
    private long _untilUs = long.MinValue;

    /// <summary>A call was cancelled while it waited for its turn.</summary>
    public void OnCancelled(NodeRequest call, long nowUs)
    {
        // One late cancellation counts for two periods at most.
        if (nowUs >= _periodEndsUs)
            (_earlierLongestWaitUs, _longestWaitUs, _periodEndsUs) = (nowUs < _untilUs ? _longestWaitUs : 0, 0, nowUs + MemoryUs);
        _longestWaitUs = Math.Max(_longestWaitUs, nowUs - call.ArrivedUs);
        _untilUs = nowUs + MemoryUs;
    }

    /// <summary>Whether a call is served in the order of arrival. The others follow those, the newest first.</summary>
    public bool IsPatient(NodeRequest call, long nowUs) =>
        nowUs >= _untilUs || nowUs - call.ArrivedUs > Margin * Math.Max(_longestWaitUs, _earlierLongestWaitUs);
}
