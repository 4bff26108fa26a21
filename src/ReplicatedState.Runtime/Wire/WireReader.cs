using System.Buffers;
using System.Text;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Runtime.Wire;

/// <summary>
/// Reads what <see cref="WireWriter"/> wrote, from memory in any number of segments. Everything that it reads is checked.
/// </summary>
internal ref struct WireReader(in ReadOnlySequence<byte> bytes)
{
    /// <summary>The longest text that a node accepts. A longer one closes the stream, so <see cref="WireWriter"/> shortens it.</summary>
    public const int TextBytesMax = 4096;

    private SequenceReader<byte> _reader = new(bytes);

    /// <summary>The number of bytes that are left.</summary>
    public readonly long Remaining => _reader.Remaining;

    /// <summary>True if everything has been read.</summary>
    public readonly bool End => _reader.End;

    /// <summary>The bytes that are left.</summary>
    public readonly ReadOnlySequence<byte> Rest => _reader.UnreadSequence;

    public byte Byte() => _reader.TryRead(out byte value) ? value : throw Truncated();

    public bool Bool() => Byte() switch
    {
        0 => false,
        1 => true,
        byte other => throw new WireFormatException($"A truth value on the wire is 0 or 1, not {other}."),
    };

    public uint UInt32() => _reader.TryReadLittleEndian(out int value) ? (uint)value : throw Truncated();

    public ulong UInt64() => _reader.TryReadLittleEndian(out long value) ? (ulong)value : throw Truncated();

    public ulong Varint()
    {
        if (ReplicatedState.Varint.TryRead(ref _reader, out ulong value))
            return value;
        throw _reader.End ? Truncated() : new WireFormatException("A number on the wire has more than 64 bits.");
    }

    public long SignedVarint()
    {
        ulong zigzag = Varint();
        return (long)(zigzag >> 1) ^ -(long)(zigzag & 1);
    }

    /// <summary>A count or length. It is refused above the largest value that a valid message can have.</summary>
    public int Count(int max, string what)
    {
        ulong value = Varint();
        return value <= (ulong)max
            ? (int)value
            : throw new WireFormatException($"{what} on the wire is {value}; at most {max} is accepted.");
    }

    public Guid Guid()
    {
        Span<byte> value = stackalloc byte[16];
        CopyTo(value);
        return new Guid(value);
    }

    public void CopyTo(scoped Span<byte> into)
    {
        if (!_reader.TryCopyTo(into))
            throw Truncated();
        _reader.Advance(into.Length);
    }

    /// <summary>Passes bytes that <see cref="Length"/> has announced.</summary>
    public void Skip(int length) => _reader.Advance(length);

    public byte[] Bytes(int max, string what)
    {
        int length = Length(max, what);
        byte[] bytes = new byte[length];
        CopyTo(bytes);
        return bytes;
    }

    /// <summary>The length of the bytes that follow; never more than there are.</summary>
    public int Length(int max, string what)
    {
        int length = Count(max, what);
        return length <= _reader.Remaining ? length : throw Truncated();
    }

    public string Text(string what)
    {
        int length = Length(TextBytesMax, what);
        Span<byte> bytes = length <= 256 ? stackalloc byte[length] : new byte[length];
        CopyTo(bytes);
        return Encoding.UTF8.GetString(bytes);
    }

    private static WireFormatException Truncated() => new("A frame ends in the middle of a field.");
}
