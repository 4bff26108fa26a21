using System.Buffers;

namespace ReplicatedState.Runtime.Memory;

/// <summary>
/// The memory into which a machine's state is written while the machine is paused. It consists of pooled pieces, so it grows without
/// moving what it holds.
/// </summary>
/// <remarks>
/// MessagePack asks for room for a whole value. If each such request began a piece, the pieces could be half empty. So a large value that
/// doesn't fit is written aside. It is then copied, unless it can be a full piece itself.
/// </remarks>
/// <param name="heap">Is checked before each further piece; null if the state has to be written in any case.</param>
internal sealed class SnapshotBuffer(HeapGuard? heap = null) : IBufferWriter<byte>, IDisposable
{
    private const int PieceBytes = 64 * 1024;
    private const int UnusedBytesMax = PieceBytes / 16;
    private const int OwnPieceBytesMin = 32 * PieceBytes;
    private readonly List<(byte[] Bytes, int Used)> _full = [];
    private byte[] _current = RentEmpty();
    private int _used;
    private byte[] _aside = [];
    private bool _isAside;

    /// <summary>Bytes written.</summary>
    public long Length { get; private set; }

    private Memory<byte> Room => _isAside ? _aside : _current.AsMemory(_used);

    /// <inheritdoc/>
    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, Room.Length);
        if (_isAside)
        {
            _isAside = false;
            if (count >= OwnPieceBytesMin && count >= _aside.Length - (_aside.Length / 16))
                KeepAsPiece(count);
            else
                MoveIntoPieces(count);
            return;
        }

        _used += count;
        Length += count;
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        EnsureRoom(sizeHint);
        return Room;
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <summary>Copies everything, piece by piece.</summary>
    public void CopyTo(IBufferWriter<byte> into)
    {
        foreach ((byte[] bytes, int used) in _full)
            into.Write(bytes.AsSpan(0, used));
        into.Write(_current.AsSpan(0, _used));
    }

    /// <summary>The whole content, without a copy. Valid until the buffer is disposed.</summary>
    public ReadOnlySequence<byte> AsSequence() => AsSequence(unfinished: default);

    /// <summary>
    /// The whole content, followed by what a failed writer had written but not yet advanced over, and then zeros. It shows what the writer
    /// was about to write.
    /// </summary>
    public ReadOnlySequence<byte> AsUnfinishedSequence() => AsSequence(Room);

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach ((byte[] bytes, _) in _full.Where(static piece => piece.Bytes.Length < OwnPieceBytesMin))
            ArrayPool<byte>.Shared.Return(bytes);
        _full.Clear();
        if (_current.Length > 0)
            ArrayPool<byte>.Shared.Return(_current);
        (_current, _used, _aside, _isAside) = ([], 0, [], false);
    }

    private void EnsureRoom(int sizeHint)
    {
        _isAside = false;
        if (Room.Length >= Math.Max(sizeHint, 1))
            return;
        heap?.Check();
        if (sizeHint > UnusedBytesMax)
        {
            // With some spare room, so that values of rising size don't each need an array.
            if (_aside.Length < sizeHint)
                _aside = new byte[Math.Max(sizeHint, Math.Min(_aside.Length * 9L / 8, Array.MaxLength))];
            _isAside = true;
            return;
        }

        BeginPiece();
    }

    private void BeginPiece()
    {
        // Rented first: after a failure, a piece that is both full and current would return to the pool twice.
        byte[] next = RentEmpty();
        _full.Add((_current, _used));
        (_current, _used) = (next, 0);
    }

    private void KeepAsPiece(int count)
    {
        BeginPiece();
        _full.Add((_aside, count));
        _aside = [];
        Length += count;
    }

    private void MoveIntoPieces(int count)
    {
        for (ReadOnlySpan<byte> rest = _aside.AsSpan(0, count); !rest.IsEmpty;)
        {
            Span<byte> room = GetSpan();
            int taken = Math.Min(room.Length, rest.Length);
            rest[..taken].CopyTo(room);
            Advance(taken);
            rest = rest[taken..];
        }

        // If the state is mostly one value, keeping the array would keep another copy of it.
        if (_aside.Length > Length / 16)
            _aside = [];
        else
            Array.Clear(_aside, 0, count);
    }

    private static byte[] RentEmpty()
    {
        byte[] bytes = ArrayPool<byte>.Shared.Rent(PieceBytes);
        Array.Clear(bytes);
        return bytes;
    }

    private ReadOnlySequence<byte> AsSequence(ReadOnlyMemory<byte> unfinished)
    {
        SequencePiece? first = null, last = null;
        foreach ((byte[] bytes, int used) in _full.Append((_current, _used)))
            last = last is null ? first = new SequencePiece(bytes.AsMemory(0, used)) : last.Append(bytes.AsMemory(0, used));
        if (!unfinished.IsEmpty)
            last = last!.Append(unfinished);
        return new ReadOnlySequence<byte>(first!, 0, last!, last!.Memory.Length);
    }
}
