namespace ReplicatedState.Transport.Peers;

/// <summary>Counts a peer's greetings since the control lane to it last opened. Any thread.</summary>
/// <remarks>
/// A greeting ends the backoff, because the peer has probably just started. But two nodes that refuse each other greet at each attempt, and
/// would end each other's backoff for as long as that lasts.
/// </remarks>
internal sealed class FruitlessGreetings(TimeSpan reconnectDelayMax, TimeProvider time)
{
    private const int CountMax = 5;

    /// <summary>A peer that is silent for so many of the longest delays has stopped dialling, so its next greeting is news again.</summary>
    private const int QuietDelays = 4;

    private readonly Lock _gate = new();
    private long _lastAt;
    private int _count;

    /// <summary>Counts a greeting. Returns whether it should end the backoff.</summary>
    public bool TryAdd()
    {
        lock (_gate)
        {
            _count = time.GetElapsedTime(_lastAt) > QuietDelays * reconnectDelayMax ? 1 : Math.Min(_count, CountMax) + 1;
            _lastAt = time.GetTimestamp();
            return _count <= CountMax;
        }
    }

    /// <summary>The control lane has opened.</summary>
    public void Clear()
    {
        lock (_gate)
            _count = 0;
    }
}
