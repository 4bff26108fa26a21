using ReplicatedState.Runtime.Memory;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Says when a group should free the buffers of a burst. They take megabytes, and a node may have hundreds of groups.</summary>
internal sealed class BurstEnd
{
    /// <summary>Buffers of this many items stay, so that a light load allocates nothing.</summary>
    public const int KeptItems = 64;

    /// <summary>A group that appends more in an interval would soon need its buffers again.</summary>
    private const ulong CalmEntriesMax = 1024;

    private ulong _lastIndex;
    private long _nextMs;

    /// <summary>True once after each interval in which the log has grown little.</summary>
    public bool IsDue(ulong lastIndex, long nowMs)
    {
        if (nowMs < _nextMs)
            return false;
        bool isCalm = lastIndex <= _lastIndex + CalmEntriesMax;
        (_lastIndex, _nextMs) = (lastIndex, nowMs + MemoryBudget.TrimIntervalMs);
        return isCalm;
    }
}
