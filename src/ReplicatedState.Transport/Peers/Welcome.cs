using System.Buffers;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Transport.Peers;

/// <summary>Keeps a peer's answer to a greeting.</summary>
internal sealed class Welcome : IMessageReceiver
{
    private const int FrameSizeLeast = 1024;

    public ReadOnlySequence<byte> Frame { get; private set; }

    /// <summary>The largest frame that the peer accepts in one message; null if its release doesn't say.</summary>
    public int? FrameSizeMax { get; private set; }

    public void OnMessage(in ReadOnlySequence<byte> message)
    {
        var reader = new FramesReader(message, int.MaxValue);
        if (!reader.TryRead(out ReadOnlySequence<byte> frame, out FramesField field) || field != FramesField.Frame)
            throw new WireFormatException("The peer's answer to the greeting is empty.");
        Frame = new ReadOnlySequence<byte>(frame.ToArray());
        FrameSizeMax = reader.FrameSizeMax is { } size ? (int)Math.Clamp(size, FrameSizeLeast, int.MaxValue) : null;
    }
}
