using System.Buffers;

namespace ReplicatedState.Runtime.Memory;

/// <summary>
/// The memory into which a machine's state is written while the machine is paused. It consists of pooled pieces, so it grows without copies
/// and without the large object heap.
/// </summary>
/// <param name="heap">Is checked before each further piece; null if the state has to be written in any case.</param>
internal sealed class SnapshotBuffer(HeapGuard? heap = null) : IBufferWriter<byte>, IDisposable
{
    private const int PieceBytes = 64 * 1024;
    private readonly List<(byte[] Bytes, int Used)> _full = [];
    private byte[] _current = RentEmpty(PieceBytes);
    private int _used;

    /// <summary>Bytes written.</summary>
    public long Length { get; private set; }

    /// <inheritdoc/>
    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, _current.Length - _used);
        _used += count;
        Length += count;
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        EnsureRoom(sizeHint);
        return _current.AsMemory(_used);
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        EnsureRoom(sizeHint);
        return _current.AsSpan(_used);
    }

    /// <summary>Copies everything, piece by piece.</summary>
    public void CopyTo(IBufferWriter<byte> into)
    {
        foreach ((byte[] bytes, int used) in _full)
            into.Write(bytes.AsSpan(0, used));
        into.Write(_current.AsSpan(0, _used));
    }

    /// <summary>The whole content, without a copy. Valid until the buffer is disposed.</summary>
    public ReadOnlySequence<byte> AsSequence() => AsSequence(_used);

    /// <summary>
    /// The whole content, followed by what a failed writer had written but not yet advanced over, and then zeros. It shows what the writer
    /// was about to write.
    /// </summary>
    public ReadOnlySequence<byte> AsUnfinishedSequence() => AsSequence(_current.Length);

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach ((byte[] bytes, _) in _full)
            ArrayPool<byte>.Shared.Return(bytes);
        _full.Clear();
        if (_current.Length > 0)
            ArrayPool<byte>.Shared.Return(_current);
        _current = [];
        _used = 0;
    }

    private void EnsureRoom(int sizeHint)
    {
        if (_current.Length - _used >= Math.Max(sizeHint, 1))
            return;
        heap?.Check();

        // Rented first: after a failure, a piece that is both full and current would return to the pool twice.
        byte[] next = RentEmpty(Math.Max(sizeHint, PieceBytes));
        _full.Add((_current, _used));
        (_current, _used) = (next, 0);
    }

    private static byte[] RentEmpty(int length)
    {
        byte[] bytes = ArrayPool<byte>.Shared.Rent(length);
        Array.Clear(bytes);
        return bytes;
    }

    private ReadOnlySequence<byte> AsSequence(int usedOfLast)
    {
        SequencePiece? first = null, last = null;
        foreach ((byte[] bytes, int used) in _full)
            last = last is null ? first = new SequencePiece(bytes.AsMemory(0, used)) : last.Append(bytes.AsMemory(0, used));
        last = last is null ? first = new SequencePiece(_current.AsMemory(0, usedOfLast)) : last.Append(_current.AsMemory(0, usedOfLast));
        return new ReadOnlySequence<byte>(first!, 0, last, last.Memory.Length);
    }
}
