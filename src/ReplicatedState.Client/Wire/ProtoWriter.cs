using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Unicode;

namespace ReplicatedState.Client.Wire;

/// <summary>Writes protobuf fields into a span of exactly the measured size. Default values are omitted, as in proto3.</summary>
/// <remarks>
/// Written by hand for the few messages of the hot path. It needs no message objects, no copy of the payload and no reflection.
/// </remarks>
internal ref struct ProtoWriter(Span<byte> into)
{
    private readonly Span<byte> _into = into;
    private int _position;

    /// <summary>The number of bytes written so far.</summary>
    public readonly int Position => _position;

    /// <summary>Returns the encoded size of a number, in bytes.</summary>
    public static int SizeOf(ulong value) => Varint.Size(value);

    /// <summary>Returns the size of a number field, in bytes. For field numbers 1 to 15.</summary>
    public static int SizeOfField(ulong value) => value == 0 ? 0 : 1 + SizeOf(value);

    /// <summary>Returns the size of a number field, in bytes. For field numbers 16 to 2047.</summary>
    public static int SizeOfHighField(ulong value) => value == 0 ? 0 : 2 + SizeOf(value);

    /// <summary>Returns the size of a bytes or string field with a content of that length, in bytes. For field numbers 1 to 15.</summary>
    public static int SizeOfField(int length) => length == 0 ? 0 : SizeOfFrame(length);

    /// <summary>Returns the size of a string field, in bytes. For field numbers 1 to 15.</summary>
    public static int SizeOfField(string? text) => string.IsNullOrEmpty(text) ? 0 : SizeOfFrame(Encoding.UTF8.GetByteCount(text));

    /// <summary>Returns the size of a string field, in bytes. For field numbers 16 to 2047.</summary>
    public static int SizeOfHighField(string? text) => string.IsNullOrEmpty(text) ? 0 : 1 + SizeOfField(text);

    /// <summary>
    /// Returns the size of a nested message of that length with its tag, in bytes, even if it is empty. For field numbers 1 to 15.
    /// </summary>
    public static int SizeOfFrame(int length) => 1 + SizeOf((ulong)length) + length;

    /// <summary>Writes a number field, unless the number is 0.</summary>
    public void Field(int number, ulong value)
    {
        if (value == 0)
            return;
        WriteVarint((ulong)number << 3);
        WriteVarint(value);
    }

    /// <summary>Writes a bytes field, unless it is empty.</summary>
    public void Field(int number, ReadOnlySpan<byte> bytes)
    {
        if (!bytes.IsEmpty)
            Item(number, bytes);
    }

    /// <summary>Writes an item of a repeated bytes field, even if it is empty.</summary>
    public void Item(int number, ReadOnlySpan<byte> bytes)
    {
        Frame(number, bytes.Length);
        bytes.CopyTo(_into[_position..]);
        _position += bytes.Length;
    }

    /// <summary>Writes a string field, unless it is null or empty. Lone surrogates become U+FFFD.</summary>
    public void Field(int number, string? text)
    {
        if (string.IsNullOrEmpty(text))
            return;
        Frame(number, Encoding.UTF8.GetByteCount(text));
        Utf8.FromUtf16(text, _into[_position..], out _, out int written);
        _position += written;
    }

    /// <summary>Writes the tag and length of a nested message or bytes field. The content follows.</summary>
    public void Frame(int number, int length)
    {
        WriteVarint(((ulong)number << 3) | 2);
        WriteVarint((ulong)length);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void WriteVarint(ulong value) => _position += Varint.Write(_into[_position..], value);
}
