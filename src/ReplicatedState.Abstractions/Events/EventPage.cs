namespace ReplicatedState;

/// <summary>A page of encoded events in pooled memory. Dispose it after decoding, and don't read it afterwards.</summary>
/// <param name="reply">The encoded page.</param>
/// <param name="group">The group's number.</param>
/// <param name="epoch">How many forced recoveries the cluster had been through.</param>
public struct EventPage(ReplyBuffer reply, uint group, uint epoch) : IDisposable
{
    private ReplyBuffer _reply = reply;

    /// <summary>
    /// The encoded page: an array of the index and ordinal at which the next page begins, followed by the events. Each event is an array of
    /// index, ordinal, log time in Unix milliseconds, and value.
    /// </summary>
    public readonly ReadOnlyMemory<byte> Bytes => _reply.Bytes;

    /// <summary>The group's number.</summary>
    public uint Group { get; } = group;

    /// <summary>How many forced recoveries the cluster had been through.</summary>
    public uint Epoch { get; } = epoch;

    /// <summary>How often the client had moved to another cluster when it read the page.</summary>
    internal int Moves { get; init; }

    /// <summary>Ends the watch like the caller's token, also while a slow consumer is still at this page.</summary>
    internal CancellationToken WatchEnds { get; init; }

    /// <summary>Returns the memory to the pool.</summary>
    public void Dispose() => _reply.Dispose();
}
