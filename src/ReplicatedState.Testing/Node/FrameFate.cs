using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Testing;

/// <summary>The outcome of one frame.</summary>
internal enum FrameFate
{
    /// <summary>It arrives.</summary>
    Arrives,

    /// <summary>It is lost.</summary>
    Lost,

    /// <summary>It arrives twice.</summary>
    Doubled,

    /// <summary>It arrives after frames that were sent later.</summary>
    Late,

    /// <summary>It is lost, and its connection breaks.</summary>
    Breaks,
}

/// <summary>Decides the outcome of a frame that is being sent.</summary>
internal delegate FrameFate FrameJudge(string from, string to, Lane lane, ReadOnlySpan<byte> frame);
