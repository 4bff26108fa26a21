using Grpc.Core;
using ReplicatedState.Client.Connections;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Peers;

namespace ReplicatedState.Transport.Tests.Hosts;

/// <summary>No protection, and connections that are renewed after a second by default.</summary>
internal sealed class ShortConnections : IPeerSecurity
{
    public TimeSpan ConnectionMaxAge { get; init; } = TimeSpan.FromSeconds(1);

    public NodeConnector Connect() => new(tls: null);

    public void AddProof(Metadata headers)
    {
    }

    public PeerProof? Check(IReadOnlyList<string>? certificateNames, Metadata answer) => null;
}
