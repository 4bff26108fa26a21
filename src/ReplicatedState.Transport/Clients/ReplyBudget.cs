namespace ReplicatedState.Transport.Clients;

/// <summary>Counts the replies of all client streams of a node, whose own limits add up to more than a heap. Any thread.</summary>
/// <param name="bytesMax">The limit. A reply takes up to three times its size, with its pooled buffer and gRPC's copy.</param>
internal sealed class ReplyBudget(long bytesMax)
{
    /// <summary>A full page of events or items, with its framing.</summary>
    private const int PageBytesMax = 300 * 1024;

    private long _bytes;

    /// <summary>Counts bytes, or, with a negative number, those that were written or dropped.</summary>
    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);

    /// <summary>The second half is for streams that hold nothing. Slow clients must not stop those, so a page always fits.</summary>
    public bool HasRoomFor(int resultBytes, long bytesOfStream) => bytesOfStream == 0
        ? resultBytes <= PageBytesMax || Interlocked.Read(ref _bytes) < bytesMax
        : Interlocked.Read(ref _bytes) < bytesMax / 2;
}
