using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Transport.Peers;

/// <summary>
/// An outgoing <c>Frames</c> message of <c>peer.proto</c>. It contains the frames that were waiting. They are written to the transport's
/// buffer, or compressed. TCP sends a single frame from where it is.
/// </summary>
internal sealed class FramesMessage : IOutgoingMessage
{
    /// <summary>The largest difference in size between a frame and a message that contains only this frame: a tag and a length.</summary>
    public const int OverheadMax = 1 + 5;

    private const int DataField = 1;
    private const int InflatedSizeField = 2;
    private const int DeflatedField = 3;
    private const int FrameSizeMaxField = 4;
    private const int WholeSizeField = 5;
    private const int PartField = 6;

    /// <summary>The size of the fields of a part without its bytes.</summary>
    private const int PartOverheadMax = 2 * OverheadMax;
    private readonly List<FrameBuffer> _frames = [];
    private ReadOnlyMemory<byte> _deflated;
    private (int Offset, int Length) _part;

    /// <inheritdoc/>
    public int Length =>
        _part.Length > 0 ? ProtoWriter.SizeOfField((ulong)_frames[0].Length) + ProtoWriter.SizeOfField(_part.Length)
        : !_deflated.IsEmpty ? SizeOfDeflated(Size, _deflated.Length)
        : ProtoWriter.SizeOfField((ulong)FrameSizeMax) + Size;

    /// <summary>The encoded size in bytes of the uncompressed frames.</summary>
    public int Size { get; private set; }

    /// <summary>In a welcome: the largest frame in bytes that this side accepts in one message. 0 in all other messages.</summary>
    public int FrameSizeMax { get; init; }

    /// <summary>The size of a message with compressed frames.</summary>
    public static int SizeOfDeflated(int size, int deflated) => ProtoWriter.SizeOfField((ulong)size) + ProtoWriter.SizeOfField(deflated);

    /// <summary>The size of a frame within a message.</summary>
    public static int SizeOf(FrameBuffer frame) => ProtoWriter.SizeOfFrame(frame.Length);

    /// <summary>Adds a frame and takes ownership of it.</summary>
    public void Add(FrameBuffer frame)
    {
        _frames.Add(frame);
        Size += SizeOf(frame);
    }

    /// <summary>Sends the frames compressed if that makes the message smaller.</summary>
    public void Deflate(FrameDeflater deflater) => _deflated = deflater.Deflate(this);

    /// <summary>
    /// Whether the message contains a frame that is too large for one message to the peer. Such a frame is always the only one.
    /// </summary>
    public bool IsLargerThan(int frameSizeMax) => _frames[0].Length > frameSizeMax;

    /// <summary>Moves to the next part of that frame. Returns false after the last one.</summary>
    public bool MoveToNextPart(int frameSizeMax)
    {
        int offset = _part.Offset + _part.Length;
        _part = (offset, Math.Min(frameSizeMax - PartOverheadMax, _frames[0].Length - offset));
        return _part.Length > 0;
    }

    /// <summary>Writes the fields that contain the frames.</summary>
    public void WriteFramesTo(Stream stream)
    {
        Span<byte> room = stackalloc byte[OverheadMax];
        foreach (FrameBuffer frame in _frames)
        {
            var header = new ProtoWriter(room);
            header.Frame(DataField, frame.Length);
            stream.Write(room[..header.Position]);
            stream.Write(frame.Written.Span);
        }
    }

    /// <summary>Returns the frames to their pool. The message can then be filled again.</summary>
    public void Clear()
    {
        foreach (FrameBuffer frame in _frames)
            frame.Dispose();
        _frames.Clear();
        _deflated = default;
        _part = default;
        Size = 0;
    }

    /// <inheritdoc/>
    public Memory<byte> WithRoomBefore(int room)
    {
        if (_frames is not [var frame] || _part.Length > 0 || !_deflated.IsEmpty || FrameSizeMax > 0)
            return default;
        Memory<byte> message = frame.WithRoomBefore(room + Size - frame.Length);
        new ProtoWriter(message.Span[room..]).Frame(DataField, frame.Length);
        return message;
    }

    /// <inheritdoc/>
    public void WriteTo(Span<byte> into)
    {
        var fields = new ProtoWriter(into);
        if (_part.Length > 0)
        {
            fields.Field(WholeSizeField, (ulong)_frames[0].Length);
            fields.Field(PartField, _frames[0].Written.Span.Slice(_part.Offset, _part.Length));
        }
        else if (!_deflated.IsEmpty)
        {
            fields.Field(InflatedSizeField, (ulong)Size);
            fields.Field(DeflatedField, _deflated.Span);
        }
        else
        {
            fields.Field(FrameSizeMaxField, (ulong)FrameSizeMax);
            foreach (FrameBuffer frame in _frames)
                fields.Item(DataField, frame.Written.Span);
        }
    }
}
