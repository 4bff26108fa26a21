namespace ReplicatedState.Client.Tcp;

/// <summary>What a frame of the TCP transport holds. The numbers are on the wire.</summary>
internal enum TcpFrameKind : byte
{
    /// <summary>The first frame in each direction: names and values.</summary>
    Headers = 1,

    /// <summary>A message of <c>peer.proto</c> or <c>client.proto</c>.</summary>
    Message = 2,

    /// <summary>No message follows. Holds a gRPC status code in one byte, and its text.</summary>
    End = 3,

    /// <summary>Asks for a sign of life.</summary>
    Ping = 4,

    /// <summary>A sign of life, asked for or not.</summary>
    Pong = 5,
}
