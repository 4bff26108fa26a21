namespace ReplicatedState.Transport.Peers;

/// <summary>
/// A connection to the port for peers and clients, which is told whether it serves a client or a member. The host sets it as a connection
/// feature if it limits connections.
/// </summary>
internal interface IPeerPortConnection
{
    /// <summary>Whether more connections are open than clients may have, apart from those of members.</summary>
    bool IsCrowded { get; }

    /// <summary>Reports a client's call. Returns false if clients have too many connections.</summary>
    /// <param name="claimsMember">Whether the client says that it is a member's own, which anyone can say.</param>
    bool TryServeClient(bool claimsMember = false);

    /// <summary>Reports a member whose greeting was accepted.</summary>
    void ServeMember();
}
