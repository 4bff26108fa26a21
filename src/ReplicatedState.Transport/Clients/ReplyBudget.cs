namespace ReplicatedState.Transport.Clients;

/// <summary>Counts the replies of all client streams of a node, whose own limits add up to more than a heap. Any thread.</summary>
/// <param name="bytesMax">The limit. A reply takes up to three times its size, with its pooled buffer and gRPC's copy.</param>
/// <param name="time">Measures how long a stream has stalled.</param>
internal sealed class ReplyBudget(long bytesMax, TimeProvider time)
{
    /// <summary>Less than a call's default timeout, so that the retries of other clients outlast a stalled one.</summary>
    public static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(20);

    /// <summary>The timeout while results of commands are dropped. Nobody can ask for those again.</summary>
    public static readonly TimeSpan OverdrawnStallTimeout = TimeSpan.FromSeconds(1);

    /// <summary>A full page of events or items, with its framing.</summary>
    private const int PageBytesMax = 300 * 1024;

    private static readonly TimeSpan NoticeInterval = TimeSpan.FromSeconds(1);
    private long _bytes;
    private long _nextNoticeAt = long.MinValue;

    /// <summary>A client lacks room, so those that have stalled for the given time must go. Raised at most once a second.</summary>
    /// <remarks>The lock of that client's stream may be held.</remarks>
    public event Action<TimeSpan>? Exhausted;

    public TimeProvider Time => time;

    private bool IsOverdrawn => Interlocked.Read(ref _bytes) / 2 >= bytesMax;

    /// <summary>Counts bytes, or, with a negative number, those that were written or dropped.</summary>
    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);

    /// <summary>The second half is for streams that hold nothing. Slow clients must not stop those, so a page always fits.</summary>
    public bool HasRoomFor(int resultBytes, long bytesOfStream)
    {
        if (bytesOfStream > 0)
            return Interlocked.Read(ref _bytes) < bytesMax / 2;
        if (resultBytes <= PageBytesMax || Interlocked.Read(ref _bytes) < bytesMax)
            return true;
        Notify();
        return false;
    }

    /// <summary>A command's result can't be asked for again, so it is only dropped where the heap would soon be full.</summary>
    public bool HasRoomForCommand()
    {
        if (!IsOverdrawn)
            return true;
        Notify();
        return false;
    }

    private void Notify()
    {
        (long now, long next) = (time.GetTimestamp(), Volatile.Read(ref _nextNoticeAt));
        long following = now + (long)(NoticeInterval.TotalSeconds * time.TimestampFrequency);
        if (now >= next && Interlocked.CompareExchange(ref _nextNoticeAt, following, next) == next)
            Exhausted?.Invoke(IsOverdrawn ? OverdrawnStallTimeout : StallTimeout);
    }
}
