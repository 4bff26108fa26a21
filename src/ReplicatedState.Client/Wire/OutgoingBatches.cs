namespace ReplicatedState.Client.Wire;

/// <summary>
/// The items that wait to be written to one stream, combined into as few messages as the size limit allows. Guarded by its owner's lock.
/// </summary>
/// <remarks>
/// One message with a thousand calls costs a fraction of a thousand messages, because gRPC and HTTP/2 have a cost per message.
/// </remarks>
internal sealed class OutgoingBatches(int messageSizeTarget)
{
    private const int FirstCapacity = 4096 - WireMessage.Headroom;
    private readonly Queue<WireMessage> _full = new();
    private WireMessage? _open;

    /// <summary>The number of waiting bytes.</summary>
    public long QueuedBytes { get; private set; }

    /// <summary>Reserves space for the next item. An item is never split between two messages.</summary>
    public Span<byte> Append(int size)
    {
        if (_open is not null && _open.Length + size > messageSizeTarget)
        {
            _full.Enqueue(_open);
            _open = null;
        }

        if (_open is null)
            _open = WireMessage.Rent(Math.Max(size, FirstCapacity));
        else if (_open.Room < size)
            Grow(size);
        QueuedBytes += size; // only here, because the lines above can fail for lack of memory
        return _open!.Append(size);
    }

    /// <summary>Takes the next message to write; null if none waits. The caller disposes it.</summary>
    public WireMessage? Take()
    {
        if (!_full.TryDequeue(out WireMessage? next))
        {
            next = _open;
            _open = null;
        }

        QueuedBytes -= next?.Length ?? 0;
        return next;
    }

    /// <summary>Drops all waiting items.</summary>
    public void Clear()
    {
        while (Take() is { } message)
            message.Dispose();
    }

    private void Grow(int size) =>
        _open!.Grow(Math.Max(_open.Length + size, Math.Min(_open.Length * 4, messageSizeTarget - WireMessage.Headroom)));
}
