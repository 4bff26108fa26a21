using System.Buffers;

namespace ReplicatedState;

/// <summary>A pooled buffer for one encoded call, which grows as needed. Not safe for concurrent use.</summary>
public sealed class RequestBuffer : IBufferWriter<byte>, IDisposable
{
    private const int InitialSize = 512;
    private const int PooledMax = 1024;
    private GrowingBytes _bytes = new(InitialSize);
    private int _written;
    private bool _rented;

    private RequestBuffer()
    {
    }

    /// <summary>The bytes written so far.</summary>
    public ReadOnlyMemory<byte> Written => new(_bytes.Array, 0, _written);

    /// <summary>Takes an empty buffer from the pool.</summary>
    public static RequestBuffer Rent()
    {
        RequestBuffer buffer = ObjectPool<RequestBuffer>.Take() ?? new RequestBuffer();
        buffer._rented = true;
        return buffer;
    }

    /// <inheritdoc/>
    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, _bytes.Array.Length - _written);
        _written += count;
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        EnsureRoom(sizeHint);
        return _bytes.Array.AsMemory(_written);
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        EnsureRoom(sizeHint);
        return _bytes.Array.AsSpan(_written);
    }

    /// <summary>Returns the buffer to the pool. Call it once, and not after a channel has taken it: the next call reuses it.</summary>
    public void Dispose()
    {
        if (!_rented)
            return;
        _rented = false;
        _written = 0;
        _bytes.Shrink();
        ObjectPool<RequestBuffer>.Return(this, PooledMax);
    }

    private void EnsureRoom(int sizeHint) => _bytes.Ensure(checked(_written + Math.Max(sizeHint, 1)), _written);
}
