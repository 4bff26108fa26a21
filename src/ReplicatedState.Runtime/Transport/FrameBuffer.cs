using System.Buffers;

namespace ReplicatedState.Runtime.Transport;

/// <summary>A pooled frame that is being written and sent. Its owner disposes it or passes the ownership on.</summary>
public sealed class FrameBuffer : IBufferWriter<byte>, IDisposable
{
    /// <summary>Free bytes before the frame, so that a transport can add its own header without a copy.</summary>
    private const int Headroom = 16;

    private const int PooledMax = 256;
    private GrowingBytes _bytes = new(4096);
    private int _rented;

    private FrameBuffer()
    {
    }

    /// <summary>The number of bytes written so far.</summary>
    public int Length { get; private set; }

    /// <summary>The bytes written so far.</summary>
    public ReadOnlyMemory<byte> Written => new(_bytes.Array, Headroom, Length);

    /// <summary>The bytes written so far, for changes in place (lengths, checksums).</summary>
    public Span<byte> WrittenSpan => new(_bytes.Array, Headroom, Length);

    private int End => Headroom + Length;

    /// <summary>Takes an empty frame from the pool.</summary>
    public static FrameBuffer Rent()
    {
        FrameBuffer frame = ObjectPool<FrameBuffer>.Take() ?? new FrameBuffer();
        frame.Length = 0;
        frame._rented = 1;
        return frame;
    }

    /// <inheritdoc/>
    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, _bytes.Array.Length - End);
        Length += count;
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        EnsureRoom(sizeHint);
        return _bytes.Array.AsMemory(End);
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        EnsureRoom(sizeHint);
        return _bytes.Array.AsSpan(End);
    }

    /// <summary>Returns the frame to the pool. Call it once: the next sender may rent the same object.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _rented, 0) == 0)
            return;
        _bytes.Shrink();
        ObjectPool<FrameBuffer>.Return(this, PooledMax);
    }

    /// <summary>Discards what was written behind a length.</summary>
    internal void Truncate(int length) => Length = Math.Min(Length, length);

    /// <summary>The bytes written so far, behind up to 16 free ones.</summary>
    internal Memory<byte> WithRoomBefore(int room) => new(_bytes.Array, Headroom - room, room + Length);

    private void EnsureRoom(int sizeHint) => _bytes.Ensure(checked(End + Math.Max(sizeHint, 1)), End);
}
