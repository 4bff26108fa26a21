using Microsoft.Extensions.Logging;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Transport.Clients;

/// <summary>Counts the replies of all client streams of a node, whose own limits add up to more than a heap. Any thread.</summary>
/// <param name="bytesMax">The limit for reads. A reply takes up to three times its size, with its pooled buffer and gRPC's copy.</param>
/// <param name="time">Measures how long a stream has stalled.</param>
/// <param name="logger">Is told of dropped results.</param>
internal sealed partial class ReplyBudget(long bytesMax, TimeProvider time, ILogger logger)
{
    /// <summary>A full page of events or items, with its framing.</summary>
    private const int PageBytesMax = 300 * 1024;

    private static readonly TimeSpan NoticeInterval = TimeSpan.FromSeconds(1);
    private readonly OnceAMinute _dropWarning = new();
    private long _bytes;
    private long _nextNoticeAt = long.MinValue;
    private bool _isWatched;

    /// <summary>Clients lack room, so those that have stalled must go. Raised at most once a second.</summary>
    /// <remarks>The lock of a client's stream may be held.</remarks>
    public event Action? Exhausted;

    public TimeProvider Time => time;

    private bool IsOverdrawn => Interlocked.Read(ref _bytes) / 2 >= bytesMax;

    /// <summary>Counts bytes, or, with a negative number, those that were written or dropped.</summary>
    public void Add(long bytes)
    {
        Interlocked.Add(ref _bytes, bytes);
        if (!IsOverdrawn || Interlocked.Exchange(ref _isWatched, true))
            return;
        try
        {
            using (DetachedFlow.Enter())
                _ = WatchAsync();
        }
        catch (OutOfMemoryException)
        {
            // The caller would never release the counted bytes. The next reply starts the watch.
            Volatile.Write(ref _isWatched, false);
        }
    }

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

    /// <summary>A command with a large result is refused one budget before <see cref="HasRoomForCommand"/> drops its result.</summary>
    public bool AdmitsCommand(long bytesOfStream)
    {
        if (!IsOverdrawn)
            return bytesOfStream < bytesMax / 2 || Interlocked.Read(ref _bytes) < bytesMax;
        Add(0); // the watch may have ended just before, and refused commands add no reply that would start it
        return false;
    }

    /// <summary>Nobody can ask for a command's large result again, so it is only dropped where the heap would soon be full.</summary>
    /// <remarks>A stream that fills the limit alone loses its results first, or one hung client would cost all others theirs.</remarks>
    public bool HasRoomForCommand(long bytesOfStream)
    {
        if (!IsOverdrawn || (bytesOfStream < bytesMax && Interlocked.Read(ref _bytes) / 3 < bytesMax))
            return true;
        if (_dropWarning.IsDue((long)time.GetElapsedTime(0).TotalMicroseconds))
            LogDropped(logger);
        return false;
    }

    /// <summary>A refused read is retried after the eviction that it causes. For a command's result, that would be too late.</summary>
    private async Task WatchAsync()
    {
        try
        {
            while (true)
            {
                await Task.Delay(NoticeInterval, time).ConfigureAwait(false);
                if (!IsOverdrawn)
                    return;
                Notify();
            }
        }
        finally
        {
            Volatile.Write(ref _isWatched, false);
        }
    }

    private void Notify()
    {
        (long now, long next) = (time.GetTimestamp(), Volatile.Read(ref _nextNoticeAt));
        long following = now + (long)(NoticeInterval.TotalSeconds * time.TimestampFrequency);
        if (now >= next && Interlocked.CompareExchange(ref _nextNoticeAt, following, next) == next)
            Exhausted?.Invoke();
    }

    [LoggerMessage(
        75,
        LogLevel.Warning,
        "Dropped the result of an executed command, because replies that wait for their clients fill the heap. "
            + "Return large values from queries, or raise this process's memory limit. This warning is logged at most once a minute.")]
    private static partial void LogDropped(ILogger logger);
}
