using System.Buffers;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Runtime.Wire;

/// <summary>One heartbeat for all idle groups that two nodes share, or its answer. The object is reused for the next one.</summary>
internal sealed class NodeHeartbeat : IFrameBody
{
    /// <summary>The idle groups that the sender leads.</summary>
    public GroupSet Led { get; } = new();

    /// <summary>The groups of the receiver's <see cref="Led"/> that are idle on the sender too.</summary>
    public GroupSet Followed { get; } = new();

    public bool IsEmpty => Led.IsEmpty && Followed.IsEmpty;

    public void Clear()
    {
        Led.Clear();
        Followed.Clear();
    }

    /// <inheritdoc/>
    public void Write(FrameBuffer frame)
    {
        var writer = new WireWriter(frame);
        Led.Write(writer);
        Followed.Write(writer);
    }

    /// <summary>Replaces the content with a frame's body. What a later release adds behind the sets is skipped.</summary>
    /// <exception cref="WireFormatException">The bytes are no node heartbeat.</exception>
    public void Read(in ReadOnlySequence<byte> body)
    {
        var reader = new WireReader(body);
        Led.Read(ref reader);
        Followed.Read(ref reader);
    }
}
