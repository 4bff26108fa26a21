using System.Buffers;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Transport.Peers;

/// <summary>
/// Reads the fields of a received <c>Frames</c> message of <c>peer.proto</c> without copying them. The message may consist of several
/// segments.
/// </summary>
internal ref struct FramesReader(in ReadOnlySequence<byte> message, int frameSizeMax)
{
    private const uint DataTag = (1 << 3) | 2;
    private const uint InflatedSizeTag = 2 << 3;
    private const uint DeflatedTag = (3 << 3) | 2;
    private const uint FrameSizeMaxTag = 4 << 3;
    private const uint WholeSizeTag = 5 << 3;
    private const uint PartTag = (6 << 3) | 2;
    private SequenceReader<byte> _reader = new(message);

    /// <summary>The decompressed size of the frames in bytes, as far as the message was read.</summary>
    public ulong InflatedSize { get; private set; }

    /// <summary>The largest frame that the peer accepts in one message; null if the message hasn't said so yet.</summary>
    public ulong? FrameSizeMax { get; private set; }

    /// <summary>The size in bytes of the whole frame to which the part in the message belongs.</summary>
    public ulong WholeSize { get; private set; }

    /// <summary>Reads the next field with content. Returns false at the end of the message.</summary>
    /// <exception cref="WireFormatException">The message is malformed, or a frame is larger than allowed.</exception>
    public bool TryRead(out ReadOnlySequence<byte> bytes, out FramesField field)
    {
        while (!_reader.End)
        {
            ulong tag = ReadVarint();
            switch (tag)
            {
                case DataTag:
                    bytes = Take(ReadVarint());
                    field = FramesField.Frame;
                    if (bytes.Length > frameSizeMax)
                        throw new WireFormatException(
                            $"A frame has {bytes.Length} bytes; transport.max_message_size allows {frameSizeMax}.");
                    return true;
                case InflatedSizeTag:
                    InflatedSize = ReadVarint();
                    break;
                case DeflatedTag:
                    bytes = Take(ReadVarint());
                    field = FramesField.Deflated;
                    return true;
                case FrameSizeMaxTag:
                    FrameSizeMax = ReadVarint();
                    break;
                case WholeSizeTag:
                    WholeSize = ReadVarint();
                    break;
                case PartTag:
                    bytes = Take(ReadVarint());
                    field = FramesField.Part;
                    return true;
                default:
                    Skip(tag);
                    break;
            }
        }

        bytes = default;
        field = default;
        return false;
    }

    /// <summary>Skips a field that a later version has added.</summary>
    private void Skip(ulong tag)
    {
        switch (tag & 7)
        {
            case 0:
                ReadVarint();
                break;
            case 1:
                Take(8);
                break;
            case 2:
                Take(ReadVarint());
                break;
            case 5:
                Take(4);
                break;
            default:
                throw new WireFormatException($"{tag} is no tag of this protocol.");
        }
    }

    private ReadOnlySequence<byte> Take(ulong length)
    {
        if (length > (ulong)_reader.Remaining)
            throw new WireFormatException($"A message announces {length} bytes where {_reader.Remaining} are left.");
        ReadOnlySequence<byte> bytes = _reader.UnreadSequence.Slice(0, (long)length);
        _reader.Advance((long)length);
        return bytes;
    }

    private ulong ReadVarint() => Varint.TryRead(ref _reader, out ulong value)
        ? value
        : throw new WireFormatException("A number is incomplete, or has more than 64 bits.");
}
