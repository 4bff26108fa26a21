namespace ReplicatedState.Runtime.Telemetry;

/// <summary>Log indexes that wait for something, in ascending order, each with the time at which it began to wait.</summary>
/// <remarks>If too many wait, the newest aren't measured: the oldest show how bad it is.</remarks>
internal sealed class IndexTimes
{
    private const int WaitingMax = 1024;
    private readonly Queue<(ulong Index, long SinceUs)> _waiting = new();

    public void Add(ulong index, long nowUs)
    {
        if (_waiting.Count < WaitingMax)
            _waiting.Enqueue((index, nowUs));
    }

    /// <summary>Removes the oldest index if it has been reached.</summary>
    public bool TryTake(ulong reached, out long sinceUs)
    {
        bool isReached = _waiting.TryPeek(out (ulong Index, long SinceUs) oldest) && oldest.Index <= reached;
        sinceUs = isReached ? _waiting.Dequeue().SinceUs : 0;
        return isReached;
    }

    public void Clear() => _waiting.Clear();
}
