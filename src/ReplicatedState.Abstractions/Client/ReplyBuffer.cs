using System.Buffers;

namespace ReplicatedState;

/// <summary>An encoded result in pooled memory. Dispose it after decoding, and don't read it afterwards.</summary>
public struct ReplyBuffer : IDisposable
{
    /// <summary>
    /// Replies are made on one thread and disposed on another, hundreds at a time. <see cref="ArrayPool{T}"/> takes a lock for each, and
    /// keeps only a few dozen for each core. So results up to this size have a pool of their own.
    /// </summary>
    private const int SmallBytes = 512;

    private const int SmallPooledMax = 1024;

    /// <summary>Most commands answer with one byte: nothing, a flag or a small number. Sharing these is cheaper than the pool.</summary>
    private static readonly byte[][] SingleBytes = [.. Enumerable.Range(0, 256).Select(static value => new[] { (byte)value })];

    private byte[]? _pooled;
    private readonly int _start;
    private readonly int _length;

    private ReplyBuffer(byte[]? pooled, int length, int start = 0)
    {
        _pooled = pooled;
        _start = start;
        _length = length;
    }

    /// <summary>The encoded result.</summary>
    public readonly ReadOnlyMemory<byte> Bytes => new(_pooled ?? [], _start, _length);

    /// <summary>The log index of the executed command, or of the state that a query saw; 0 if the channel doesn't provide it.</summary>
    public readonly ulong Index { get; init; }

    /// <summary>The term of the command's entry, or the term in which a query was answered; 0 if the channel doesn't provide it.</summary>
    public readonly ulong Term { get; init; }

    /// <summary>Copies a result into pooled memory.</summary>
    public static ReplyBuffer Copy(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
            return default;
        if (bytes is [byte only])
            return new ReplyBuffer(SingleBytes[only], 1);
        byte[] pooled = bytes.Length <= SmallBytes
            ? ObjectPool<byte[]>.Take() ?? new byte[SmallBytes]
            : ArrayPool<byte>.Shared.Rent(bytes.Length);
        bytes.CopyTo(pooled);
        return new ReplyBuffer(pooled, bytes.Length);
    }

    /// <summary>Takes over an array of <see cref="ArrayPool{T}.Shared"/> that holds the result.</summary>
    internal static ReplyBuffer Adopt(byte[] rented, int start, int length) => new(rented, length, start);

    /// <summary>Returns the memory to the pool.</summary>
    public void Dispose()
    {
        byte[]? pooled = _pooled;
        _pooled = null;
        if (pooled is { Length: SmallBytes })
            ObjectPool<byte[]>.Return(pooled, SmallPooledMax);
        else if (pooled is { Length: > SmallBytes })
            ArrayPool<byte>.Shared.Return(pooled);
    }
}
