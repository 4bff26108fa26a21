using System.Buffers;
using System.Buffers.Binary;
using System.Collections;
using System.IO.Hashing;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Text;

namespace ReplicatedState.Serialization;

/// <summary>
/// Hashes a machine's state with XXH3-128. Elements are hashed one by one, so that the hashes of an unordered collection can be added up.
/// </summary>
/// <remarks>
/// The hasher is a stack of bytes. <see cref="TakeHash"/> hashes and removes the bytes that were added since a <see cref="Mark"/>. Every
/// value has a fixed length or a length prefix, so that different sequences of values never give the same bytes. Not safe for concurrent
/// use.
/// </remarks>
public sealed class StateHasher : IBufferWriter<byte>
{
    private const int InitialSize = 1024;
    private const int MinimumRoom = 256;
    private const int LargeBytes = 1024 * 1024;

    /// <summary>Large texts aren't copied. Each belongs before the byte at its position, and behind its own length.</summary>
    private List<(int At, string Text)>? _largeTexts;
    private byte[] _bytes = new byte[InitialSize];
    private int _length;

    /// <summary>The position at which the next value will be added.</summary>
    public int Mark => _length;

    /// <summary>Returns the hash of everything added since <paramref name="mark"/>, and removes it.</summary>
    public UInt128 TakeHash(int mark)
    {
        UInt128 hash = _largeTexts is [.., var last] && last.At > mark
            ? TakeHashWithTexts(mark, _largeTexts)
            : XxHash128.HashToUInt128(_bytes.AsSpan(mark, _length - mark));
        _length = mark;
        return hash;
    }

    /// <summary>Adds a value.</summary>
    public void Add(bool value) => Reserve(1)[0] = value ? (byte)1 : (byte)0;

    /// <summary>Adds a value.</summary>
    public void Add(byte value) => Reserve(1)[0] = value;

    /// <summary>Adds a value.</summary>
    public void Add(sbyte value) => Reserve(1)[0] = (byte)value;

    /// <summary>Adds a value.</summary>
    public void Add(short value) => BinaryPrimitives.WriteInt16LittleEndian(Reserve(2), value);

    /// <summary>Adds a value.</summary>
    public void Add(ushort value) => BinaryPrimitives.WriteUInt16LittleEndian(Reserve(2), value);

    /// <summary>Adds a value.</summary>
    public void Add(char value) => BinaryPrimitives.WriteUInt16LittleEndian(Reserve(2), value);

    /// <summary>Adds a value.</summary>
    public void Add(int value) => BinaryPrimitives.WriteInt32LittleEndian(Reserve(4), value);

    /// <summary>Adds a value.</summary>
    public void Add(uint value) => BinaryPrimitives.WriteUInt32LittleEndian(Reserve(4), value);

    /// <summary>Adds a value.</summary>
    public void Add(long value) => BinaryPrimitives.WriteInt64LittleEndian(Reserve(8), value);

    /// <summary>Adds a value.</summary>
    public void Add(ulong value) => BinaryPrimitives.WriteUInt64LittleEndian(Reserve(8), value);

    /// <summary>Adds a value.</summary>
    public void Add(Int128 value) => BinaryPrimitives.WriteInt128LittleEndian(Reserve(16), value);

    /// <summary>Adds a value.</summary>
    public void Add(UInt128 value) => BinaryPrimitives.WriteUInt128LittleEndian(Reserve(16), value);

    /// <summary>Adds the value's bits. Equal numbers may have different bits: 0.0 and −0.0, and two NaNs.</summary>
    public void Add(Half value) => Add(BitConverter.HalfToUInt16Bits(value));

    /// <summary>Adds the value's bits. Equal numbers may have different bits: 0.0 and −0.0, and two NaNs.</summary>
    public void Add(float value) => Add(BitConverter.SingleToUInt32Bits(value));

    /// <summary>Adds the value's bits. Equal numbers may have different bits: 0.0 and −0.0, and two NaNs.</summary>
    public void Add(double value) => Add(BitConverter.DoubleToUInt64Bits(value));

    /// <summary>Adds a value with its scale: 1.0 and 1.00 differ.</summary>
    public void Add(decimal value)
    {
        Span<int> parts = stackalloc int[4];
        decimal.GetBits(value, parts);
        foreach (int part in parts)
            Add(part);
    }

    /// <summary>Adds a value.</summary>
    public void Add(Guid value) => value.TryWriteBytes(Reserve(16));

    /// <summary>Adds a value with its kind.</summary>
    public void Add(DateTime value)
    {
        Add(value.Ticks);
        Add((byte)value.Kind);
    }

    /// <summary>Adds a value with its offset.</summary>
    public void Add(DateTimeOffset value)
    {
        Add(value.UtcTicks);
        Add((short)value.TotalOffsetMinutes);
    }

    /// <summary>Adds a value.</summary>
    public void Add(DateOnly value) => Add(value.DayNumber);

    /// <summary>Adds a value.</summary>
    public void Add(TimeOnly value) => Add(value.Ticks);

    /// <summary>Adds a value.</summary>
    public void Add(TimeSpan value) => Add(value.Ticks);

    /// <summary>Adds text as its UTF-16 code units.</summary>
    public void Add(string? value)
    {
        Add(value?.Length ?? -1);
        ReadOnlySpan<byte> units = MemoryMarshal.AsBytes(value.AsSpan());
        if (units.Length >= LargeBytes)
            (_largeTexts ??= []).Add((_length, value!));
        else
            units.CopyTo(Reserve(units.Length));
    }

    /// <summary>Adds bytes.</summary>
    public void Add(byte[]? value)
    {
        Add(value?.Length ?? -1);
        value.AsSpan().CopyTo(Reserve(value?.Length ?? 0));
    }

    /// <summary>Adds bytes.</summary>
    public void Add(ReadOnlyMemory<byte> value)
    {
        Add(value.Length);
        value.Span.CopyTo(Reserve(value.Length));
    }

    /// <summary>Adds bytes.</summary>
    public void Add(Memory<byte> value) => Add((ReadOnlyMemory<byte>)value);

    /// <summary>Adds a value.</summary>
    public void Add(BigInteger value) => Add(value.ToByteArray());

    /// <summary>Adds the value's bits.</summary>
    public void Add(Complex value)
    {
        Add(value.Real);
        Add(value.Imaginary);
    }

    /// <summary>Adds a value.</summary>
    public void Add(Rune value) => Add(value.Value);

    /// <summary>Adds a value.</summary>
    public void Add(Index value) => Add(ScalarFormat.ToInt32(value));

    /// <summary>Adds a value.</summary>
    public void Add(Range value)
    {
        Add(value.Start);
        Add(value.End);
    }

    /// <summary>Adds a version. A missing number differs from 0.</summary>
    public void Add(Version? value)
    {
        Add(value?.Major ?? -1);
        Add(value?.Minor ?? -1);
        Add(value?.Build ?? -1);
        Add(value?.Revision ?? -1);
    }

    /// <summary>Adds the kind and text of a URI.</summary>
    public void Add(Uri? value)
    {
        Add(value is null ? 0 : (int)(value.IsAbsoluteUri ? UriKind.Absolute : UriKind.Relative));
        Add(value is null ? null : ScalarFormat.TextOf(value));
    }

    /// <summary>Adds bits.</summary>
    public void Add(BitArray? value)
    {
        Add(value?.Count ?? -1);
        if (value is not null)
            Add(ScalarFormat.ToBytes(value));
    }

    /// <inheritdoc/>
    void IBufferWriter<byte>.Advance(int count) => _length += count;

    /// <inheritdoc/>
    Memory<byte> IBufferWriter<byte>.GetMemory(int sizeHint)
    {
        Reserve(Math.Max(sizeHint, MinimumRoom));
        _length -= Math.Max(sizeHint, MinimumRoom);
        return _bytes.AsMemory(_length);
    }

    /// <inheritdoc/>
    Span<byte> IBufferWriter<byte>.GetSpan(int sizeHint) => ((IBufferWriter<byte>)this).GetMemory(sizeHint).Span;

    private UInt128 TakeHashWithTexts(int mark, List<(int At, string Text)> texts)
    {
        var hash = new XxHash128();
        int first = texts.FindLastIndex(text => text.At <= mark) + 1;
        int from = mark;
        foreach ((int at, string text) in texts[first..])
        {
            hash.Append(_bytes.AsSpan(from..at));
            hash.Append(MemoryMarshal.AsBytes(text.AsSpan()));
            from = at;
        }

        hash.Append(_bytes.AsSpan(from.._length));
        texts.RemoveRange(first, texts.Count - first);
        return hash.GetCurrentHashAsUInt128();
    }

    private Span<byte> Reserve(int size)
    {
        int end = checked(_length + size);

        // With spare room, or the small value after a large one would need a second large array.
        if (end > _bytes.Length)
            Array.Resize(ref _bytes, (int)Math.Min((long)end + (end < LargeBytes ? end : end / 8), Math.Max(end, Array.MaxLength)));
        Span<byte> room = _bytes.AsSpan(_length, size);
        _length = end;
        return room;
    }
}
