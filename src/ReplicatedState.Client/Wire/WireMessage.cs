using System.Buffers;

namespace ReplicatedState.Client.Wire;

/// <summary>The bytes of one message in pooled memory, to be sent or just received. Its owner disposes it.</summary>
internal sealed class WireMessage : IOutgoingMessage, IDisposable
{
    /// <summary>Free bytes before the message, so that a transport can add its own header without a copy.</summary>
    public const int Headroom = 16;

    private const int PooledMax = 1024;
    private byte[] _bytes = [];
    private int _length;
    private bool _isGiven;

    private WireMessage()
    {
    }

    /// <summary>The bytes written so far.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes.AsSpan(Headroom, _length);

    /// <summary>The bytes written so far.</summary>
    public ReadOnlyMemory<byte> Memory => _bytes.AsMemory(Headroom, _length);

    /// <summary>The number of bytes written so far.</summary>
    public int Length => _length;

    /// <summary>The number of items appended.</summary>
    public int Items { get; private set; }

    /// <summary>The number of bytes that still fit.</summary>
    public int Room => _bytes.Length - Headroom - _length;

    /// <summary>Rents an empty message with a capacity of at least that many bytes.</summary>
    public static WireMessage Rent(int capacity)
    {
        WireMessage message = ObjectPool<WireMessage>.Take() ?? new WireMessage();
        message._bytes = ArrayPool<byte>.Shared.Rent(Headroom + capacity);
        message._length = 0;
        message._isGiven = false;
        message.Items = 0;
        return message;
    }

    /// <summary>Appends an item of that many bytes and returns its span, which the caller fills.</summary>
    public Span<byte> Append(int count)
    {
        Span<byte> next = _bytes.AsSpan(Headroom + _length, count);
        _length += count;
        Items++;
        return next;
    }

    /// <summary>Copies a received message into one piece of memory.</summary>
    public static WireMessage Copy(in ReadOnlySequence<byte> bytes)
    {
        WireMessage message = Rent(Math.Max((int)bytes.Length, 1));
        bytes.CopyTo(message.Append((int)bytes.Length));
        return message;
    }

    /// <inheritdoc/>
    public void WriteTo(Span<byte> into) => Bytes.CopyTo(into);

    /// <inheritdoc/>
    public Memory<byte> WithRoomBefore(int room) => _bytes.AsMemory(Headroom - room, room + _length);

    /// <summary>Moves the bytes to a larger buffer.</summary>
    public void Grow(int capacity)
    {
        byte[] larger = ArrayPool<byte>.Shared.Rent(Headroom + capacity);
        Bytes.CopyTo(larger.AsSpan(Headroom));
        ArrayPool<byte>.Shared.Return(_bytes);
        _bytes = larger;
    }

    /// <summary>Gives the memory to a result that lies in it. The message must not be read afterwards.</summary>
    public ReplyBuffer GiveTo(ReadOnlySpan<byte> result)
    {
        if (!_bytes.AsSpan().Overlaps(result, out int start))
            throw new ArgumentException("The result is no part of this message.", nameof(result));
        _isGiven = true;
        return ReplyBuffer.Adopt(_bytes, start, result.Length);
    }

    /// <summary>Returns the memory to the pool. Call it once: the next message may be the same object.</summary>
    public void Dispose()
    {
        byte[] bytes = Interlocked.Exchange(ref _bytes, []);
        if (bytes.Length == 0)
            return;
        if (!_isGiven)
            ArrayPool<byte>.Shared.Return(bytes);
        ObjectPool<WireMessage>.Return(this, PooledMax);
    }
}
