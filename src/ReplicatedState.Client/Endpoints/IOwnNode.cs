using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client;

/// <summary>The node in whose process a client runs. It is the client's first endpoint. Any thread.</summary>
internal interface IOwnNode
{
    /// <summary>The node's cluster, which the client never leaves.</summary>
    ClusterIdentity Cluster { get; }

    /// <summary>The members' addresses, which other clients get with their replies.</summary>
    string Members { get; }

    /// <summary>Where the node reaches a member that doesn't answer at its announced address; null if it needs no other address.</summary>
    string? DetourTo(string address);

    /// <summary>Whether the node leads a machine.</summary>
    bool Leads(string? machine);

    /// <summary>Whether the node has a leader, and a state of a machine to answer from.</summary>
    bool Serves(string? machine);

    /// <summary>Whether the node serves a machine, gets answers from its leader, and applies entries as they are committed.</summary>
    bool KeepsUp(string? machine);

    /// <summary>Runs a query on this thread, if the state is recent enough. False if it has to be sent as a call.</summary>
    bool TryQuery(string? machine, ReadOnlyMemory<byte> query, ReadConsistency consistency, out EndpointReply reply);

    /// <summary>Creates the path for a machine's linearizable queries; null if all of them are calls.</summary>
    ISharedReads? CreateSharedReads(string? machine);
}
