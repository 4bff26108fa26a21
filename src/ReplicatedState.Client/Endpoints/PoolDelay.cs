namespace ReplicatedState.Client;

/// <summary>Remembers when the thread pool last kept replies waiting for long. A timeout then says little about the nodes.</summary>
internal sealed class PoolDelay
{
    private const long NotableMs = 1000;

    private volatile Wait? _last;

    /// <summary>Notes the wait of a work item. Any thread.</summary>
    public void Note(long queuedAtMs, long nowMs)
    {
        if (nowMs - queuedAtMs >= NotableMs)
            _last = new Wait(nowMs - queuedAtMs, nowMs);
    }

    /// <summary>The last long wait that ended during a call of this age, in milliseconds; null if there was none. Any thread.</summary>
    public long? Within(TimeSpan age, long nowMs) =>
        _last is { } last && nowMs - last.EndedAtMs <= age.TotalMilliseconds ? last.Ms : null;

    private sealed record Wait(long Ms, long EndedAtMs);
}
