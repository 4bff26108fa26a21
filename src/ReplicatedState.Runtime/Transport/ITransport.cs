using System.Buffers;

namespace ReplicatedState.Runtime.Transport;

/// <summary>Carries frames between nodes. A transport doesn't know Raft: a frame is a sequence of bytes, a peer is an address.</summary>
/// <remarks>
/// Each node dials every other node. It sends on the streams that it opened, and receives on those that the others opened.
/// </remarks>
public interface ITransport : IDisposable
{
    /// <summary>Starts to accept streams, and passes their frames to <paramref name="receiver"/>.</summary>
    void Start(ITransportReceiver receiver);

    /// <summary>
    /// Keeps the three lanes to a node open until the link is disposed; reconnects with jittered backoff. Returns at once.
    /// </summary>
    /// <param name="address">The node's address, <c>host:port</c>.</param>
    /// <param name="dialler">Writes the greeting of each new stream, and receives the answer.</param>
    IPeerLink Connect(string address, IPeerDialler dialler);
}

/// <summary>The sending side of the connection to one node.</summary>
public interface IPeerLink : IDisposable
{
    /// <summary>The address that was dialled.</summary>
    string Address { get; }

    /// <summary>Queues a frame and takes ownership of it. Never blocks and never throws.</summary>
    /// <returns>False if the frame was dropped, because the lane is down or its buffer is full.</returns>
    bool TrySend(Lane lane, FrameBuffer frame);

    /// <summary>Ends the backoff of lanes that wait before they dial again, because the node has sent something. Never blocks.</summary>
    /// <remarks>A node that refuses this one may keep sending, so a link should ignore repeated calls that open no lane.</remarks>
    void Encourage()
    {
    }
}

/// <summary>Greets another node when the transport opens a stream to it, and handles the answer. Called on a transport thread.</summary>
public interface IPeerDialler
{
    /// <summary>Whether the dialler only asks who answers, and refuses every stream. The control lane is enough for that.</summary>
    bool IsProbe => false;

    /// <summary>Writes the greeting, the first message of the stream.</summary>
    void WriteHello(Lane lane, IBufferWriter<byte> into);

    /// <summary>Handles the answer to the greeting.</summary>
    /// <remarks>The lane may take frames during the call. It sends them only if both sides accept the stream.</remarks>
    /// <returns>True to accept the answer. False closes the stream, and the link dials again later.</returns>
    bool OnWelcome(Lane lane, ReadOnlySequence<byte> welcome);

    /// <summary>Handles the answer to the greeting on a connection that proves something about the node.</summary>
    /// <remarks>A wrapper must pass this call on: the default drops the proof, so the node's name isn't checked against it.</remarks>
    /// <param name="lane">The lane of the stream.</param>
    /// <param name="welcome">The answer.</param>
    /// <param name="proof">What the connection proves; null if it proves nothing.</param>
    /// <returns>True to accept the answer. False closes the stream, and the link dials again later.</returns>
    bool OnWelcome(Lane lane, ReadOnlySequence<byte> welcome, PeerProof? proof) => OnWelcome(lane, welcome);

    /// <summary>Reports that an attempt to open the lane got no answer. The link dials again.</summary>
    /// <param name="lane">The lane.</param>
    /// <param name="reason">The reason, as a sentence for the operator.</param>
    void OnNotOpened(Lane lane, string reason)
    {
    }

    /// <summary>Reports that the lane is down. Frames were lost, and further ones are dropped until the lane is open again.</summary>
    void OnDisconnected(Lane lane);
}

/// <summary>The receiving side of the transport. Called on transport threads; must not block.</summary>
public interface ITransportReceiver
{
    /// <summary>Handles the greeting of a new stream to this node, and writes the answer.</summary>
    /// <param name="lane">The lane of the stream.</param>
    /// <param name="hello">The greeting.</param>
    /// <param name="welcome">Receives the answer, which is sent in either case.</param>
    /// <param name="sink">If accepted: receives the frames of the stream.</param>
    /// <returns>True to accept the stream.</returns>
    bool OnHello(Lane lane, ReadOnlySequence<byte> hello, IBufferWriter<byte> welcome, out IFrameSink? sink);

    /// <summary>Handles the greeting of a new stream on a connection that proves something about the node.</summary>
    /// <remarks>A wrapper must pass this call on: the default drops the proof, so the node's name isn't checked against it.</remarks>
    /// <param name="lane">The lane of the stream.</param>
    /// <param name="hello">The greeting.</param>
    /// <param name="proof">What the connection proves; null if it proves nothing.</param>
    /// <param name="welcome">Receives the answer, which is sent in either case.</param>
    /// <param name="sink">If accepted: receives the frames of the stream.</param>
    /// <returns>True to accept the stream.</returns>
    bool OnHello(Lane lane, ReadOnlySequence<byte> hello, PeerProof? proof, IBufferWriter<byte> welcome, out IFrameSink? sink) =>
        OnHello(lane, hello, welcome, out sink);
}

/// <summary>Receives the frames of one accepted stream in order.</summary>
public interface IFrameSink
{
    /// <summary>Handles one frame. Its memory is valid only during the call.</summary>
    /// <exception cref="WireFormatException">The frame is malformed. The transport closes the stream and logs the reason.</exception>
    void OnFrame(ReadOnlySequence<byte> frame);

    /// <summary>Reports that the stream ended.</summary>
    void OnClosed();
}
