using Grpc.Core;
using ReplicatedState.Client.Connections;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Transport.Peers;

/// <summary>Protects the connections that this node opens to peers, and checks what they prove. Safe for concurrent use.</summary>
internal interface IPeerSecurity
{
    /// <summary>Creates the connector of one channel to a peer.</summary>
    NodeConnector Connect();

    /// <summary>How long a connection is used; infinite without TLS.</summary>
    TimeSpan ConnectionMaxAge { get; }

    /// <summary>Adds this node's own proof to the headers of a stream.</summary>
    void AddProof(Metadata headers);

    /// <summary>Checks the answer of a peer.</summary>
    /// <param name="certificateNames">The names in the peer's certificate; null if the connection isn't encrypted.</param>
    /// <param name="answer">The headers of the peer's answer.</param>
    /// <returns>What the connection proves; null if nothing has to be proved.</returns>
    /// <exception cref="WireFormatException">The peer lacks a required proof.</exception>
    PeerProof? Check(IReadOnlyList<string>? certificateNames, Metadata answer);
}
