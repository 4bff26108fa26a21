namespace ReplicatedState.Transport.Peers;

/// <summary>The content of a field in a <c>Frames</c> message of <c>peer.proto</c>.</summary>
internal enum FramesField
{
    /// <summary>A complete frame.</summary>
    Frame = 0,

    /// <summary>All frames of the message, compressed.</summary>
    Deflated = 1,

    /// <summary>The next part of a frame that is too large for one message.</summary>
    Part = 2,
}
