using System.Buffers;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Transport.Peers;

/// <summary>The receiving end of one lane: takes the greeting, then unpacks messages into frames.</summary>
internal sealed class LaneReceiver(Lane lane, ITransportReceiver receiver, PeerProof? proof, TransportSettings options) : IMessageReceiver
{
    private readonly int _frameSizeMax = options.MaxMessageSize;
    private IFrameSink? _sink;
    private FrameBuffer? _parts;

    /// <summary>The answer to the greeting; null before the greeting has arrived.</summary>
    public FrameBuffer? Welcome { get; private set; }

    /// <summary>Whether the greeting was accepted.</summary>
    public bool IsAccepted => _sink is not null;

    /// <summary>Reports the end of the stream.</summary>
    public void Close()
    {
        _parts?.Dispose();
        _sink?.OnClosed();
    }

    public void OnMessage(in ReadOnlySequence<byte> message)
    {
        var reader = new FramesReader(message, _frameSizeMax);
        while (reader.TryRead(out ReadOnlySequence<byte> bytes, out FramesField field))
        {
            if (field == FramesField.Deflated)
                DeliverDeflated(bytes, reader.InflatedSize);
            else if (field == FramesField.Part)
                DeliverPart(bytes, reader.WholeSize);
            else if (_sink is not null)
                _sink.OnFrame(bytes);
            else
                Greet(bytes);
        }
    }

    /// <summary>
    /// Delivers compressed frames. They are accepted only after the greeting, so that only members can make this node decompress anything.
    /// </summary>
    private void DeliverDeflated(in ReadOnlySequence<byte> deflated, ulong size)
    {
        if (_sink is null)
            throw new WireFormatException("A greeting must not be compressed.");
        int sizeMax = ConnectionSettings.WithOverhead(_frameSizeMax, FramesMessage.OverheadMax);
        using FrameInflater inflated = FrameInflater.Inflate(deflated, size, sizeMax);
        var reader = new FramesReader(inflated.Fields, _frameSizeMax);
        while (reader.TryRead(out ReadOnlySequence<byte> frame, out FramesField field))
        {
            if (field != FramesField.Frame)
                throw new WireFormatException("A compressed message must contain whole frames only.");
            _sink.OnFrame(frame);
        }
    }

    /// <summary>
    /// Adds a part to a large frame, and delivers the frame when it is complete. Parts are accepted only after the greeting. Memory is
    /// allocated only for bytes that have arrived.
    /// </summary>
    private void DeliverPart(in ReadOnlySequence<byte> part, ulong wholeSize)
    {
        if (_sink is null)
            throw new WireFormatException("A greeting must not be split into parts.");
        if (wholeSize > (ulong)options.FrameSizeMax)
            throw new WireFormatException($"A frame has {wholeSize} bytes; at most {options.FrameSizeMax} are accepted.");
        _parts ??= FrameBuffer.Rent();
        long length = _parts.Length + part.Length;
        if (part.IsEmpty || length > (long)wholeSize)
            throw new WireFormatException($"{length} bytes arrived of a frame that has {wholeSize}.");
        part.CopyTo(_parts.GetSpan((int)part.Length));
        _parts.Advance((int)part.Length);
        if (length < (long)wholeSize)
            return;
        using FrameBuffer whole = _parts;
        _parts = null;
        _sink.OnFrame(new ReadOnlySequence<byte>(whole.Written));
    }

    private void Greet(in ReadOnlySequence<byte> hello)
    {
        if (Welcome is not null)
            throw new WireFormatException("The peer sent frames after its greeting was refused.");
        Welcome = FrameBuffer.Rent();
        if (!receiver.OnHello(lane, hello, proof, Welcome, out IFrameSink? sink))
            return;
        _sink = sink ?? throw new InvalidOperationException("The receiver accepted a greeting without returning a sink for its frames.");
    }
}
