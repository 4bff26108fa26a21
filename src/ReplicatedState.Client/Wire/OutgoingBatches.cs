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
    private readonly Queue<(WireMessage Message, ulong Last)> _full = new();
    private WireMessage? _open;
    private ulong _appended;

    /// <summary>The number of waiting bytes.</summary>
    public long QueuedBytes { get; private set; }

    /// <summary>The number of the last item that was taken. Items are numbered from 1.</summary>
    public ulong TakenThrough { get; private set; }

    /// <summary>Reserves space for the next item. An item is never split between two messages.</summary>
    public Span<byte> Append(int size)
    {
        if (_open is not null && _open.Length + size > messageSizeTarget)
        {
            _full.Enqueue((_open, _appended));
            _open = null;
        }

        if (_open is null)
            _open = WireMessage.Rent(Math.Max(size, FirstCapacity));
        else if (_open.Room < size)
            Grow(size);
        QueuedBytes += size; // only here, because the lines above can fail for lack of memory
        _appended++;
        return _open!.Append(size);
    }

    /// <summary>Takes the next message to write; null if none waits. The caller disposes it.</summary>
    public WireMessage? Take()
    {
        WireMessage? next;
        if (_full.Count > 0)
            (next, TakenThrough) = _full.Dequeue();
        else
            (next, TakenThrough, _open) = (_open, _appended, null);
        QueuedBytes -= next?.Length ?? 0;
        return next;
    }

    /// <summary>Drops the full messages in which no item's number is among the wanted ones.</summary>
    public void DropUnwanted<T>(Dictionary<ulong, T> wanted)
    {
        for (int left = _full.Count; left > 0; left--)
        {
            (WireMessage message, ulong last) = _full.Dequeue();
            ulong item = last - (ulong)message.Items + 1;
            while (item <= last && !wanted.ContainsKey(item))
                item++;
            if (item <= last)
            {
                _full.Enqueue((message, last));
                continue;
            }

            QueuedBytes -= message.Length;
            message.Dispose();
        }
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
