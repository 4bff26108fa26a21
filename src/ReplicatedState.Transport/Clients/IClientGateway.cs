using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Transport.Clients;

/// <summary>The sink of a node that has an address for clients. It names no address that only the cluster's network can reach.</summary>
internal interface IClientGateway : IRequestSink
{
    /// <summary>The number of the cluster's members.</summary>
    int MemberCount { get; }

    /// <summary>The node itself for a member, or a client that has dialled the address for peers; for all others, this gateway.</summary>
    IRequestSink SinkFor(string? dialled, bool isMember);
}
