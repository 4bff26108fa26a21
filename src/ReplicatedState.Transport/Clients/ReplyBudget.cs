namespace ReplicatedState.Transport.Clients;

/// <summary>Counts the replies of all client streams of a node, whose own limits add up to more than a heap. Any thread.</summary>
/// <param name="bytesMax">The limit. A reply takes up to three times its size, with its pooled buffer and gRPC's copy.</param>
internal sealed class ReplyBudget(long bytesMax)
{
    private long _bytes;

    /// <summary>Counts bytes, or, with a negative number, those that were written or dropped.</summary>
    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);

    /// <summary>The second half is for streams that hold nothing, so that a few slow clients can't shut the others out.</summary>
    public bool HasRoomFor(long bytesOfStream) => Interlocked.Read(ref _bytes) < (bytesOfStream == 0 ? bytesMax : bytesMax / 2);
}
