using System.Buffers;
using System.IO.Compression;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Transport.Peers;

/// <summary>
/// Decompresses the messages of <see cref="FrameDeflater"/> into pooled memory. The result must have exactly the announced size.
/// </summary>
internal readonly struct FrameInflater : IDisposable
{
    private readonly byte[] _bytes;
    private readonly int _length;

    private FrameInflater(byte[] bytes, int length)
    {
        _bytes = bytes;
        _length = length;
    }

    /// <summary>The decompressed fields of <c>peer.proto</c>.</summary>
    public ReadOnlySequence<byte> Fields => new(_bytes, 0, _length);

    /// <summary>Decompresses a message. Dispose the result after its frames were delivered.</summary>
    /// <param name="deflated">The received bytes.</param>
    /// <param name="size">The decompressed size that the sender announced.</param>
    /// <param name="sizeMax">The largest size that a sender may announce.</param>
    /// <exception cref="WireFormatException">
    /// The bytes aren't a compressed message of that size, or the size is larger than allowed.
    /// </exception>
    public static FrameInflater Inflate(in ReadOnlySequence<byte> deflated, ulong size, int sizeMax)
    {
        if (size > (ulong)sizeMax)
            throw new WireFormatException($"A compressed message announces {size} bytes; at most {sizeMax} are accepted.");
        int length = (int)size;
        byte[] bytes = ArrayPool<byte>.Shared.Rent(length + 1);
        byte[] source = ArrayPool<byte>.Shared.Rent((int)deflated.Length);
        try
        {
            deflated.CopyTo(source);
            using var inflate = new DeflateStream(
                new MemoryStream(source, 0, (int)deflated.Length, writable: false), CompressionMode.Decompress);

            // Read up to one byte more than announced, to detect a message that is too long.
            int inflated = inflate.ReadAtLeast(bytes.AsSpan(0, length + 1), length + 1, throwOnEndOfStream: false);
            if (inflated != length)
                throw new WireFormatException(
                    $"A compressed message announces {length} bytes and has {(inflated < length ? inflated.ToString() : "more")}.");
            return new FrameInflater(bytes, length);
        }
        catch (Exception e)
        {
            ArrayPool<byte>.Shared.Return(bytes);
            throw e as WireFormatException ?? new WireFormatException($"A message can't be decompressed: {e.Message}");
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(source);
        }
    }

    /// <summary>Returns the memory to the pool.</summary>
    public void Dispose() => ArrayPool<byte>.Shared.Return(_bytes);
}
