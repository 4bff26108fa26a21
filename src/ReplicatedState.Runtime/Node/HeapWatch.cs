using ReplicatedState.Runtime.Memory;

namespace ReplicatedState.Runtime.Node;

/// <summary>
/// Warns before the heap is full. A growing state may need no snapshot until then, and a container can look far from full, because the
/// heap's limit is lower. Owned by the supervisor.
/// </summary>
internal sealed class HeapWatch(NodeContext node, IHeap? heap)
{
    private const int PercentMax = 70;
    private const long IntervalMs = 1000;
    private const long RepeatMs = 60 * 60 * 1000;
    private long _nextLookMs = long.MinValue;

    /// <summary>Checks the heap. It causes no collection, and allocates nothing unless the heap is that full, garbage included.</summary>
    public void Look(long nowMs)
    {
        if (heap is null || nowMs < _nextLookMs)
            return;
        _nextLookMs = nowMs + IntervalMs;
        long bytesMax = heap.LimitBytes / 100 * PercentMax;
        long liveBytes = heap.UsedBytes > bytesMax ? heap.SurvivingBytes : 0;
        if (liveBytes <= bytesMax)
            return;
        _nextLookMs = nowMs + RepeatMs;
        node.Log.HeapNearlyFull(liveBytes >> 20, heap.LimitBytes >> 20);
    }
}
