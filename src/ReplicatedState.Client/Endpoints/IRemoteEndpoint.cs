namespace ReplicatedState.Client;

/// <summary>An endpoint in another process. It can become silent while calls wait, and it reports the members of the cluster.</summary>
internal interface IRemoteEndpoint : IClientEndpoint
{
    /// <summary>Called repeatedly while the node is silent. If another node can answer its calls, call <see cref="EndCalls"/>.</summary>
    Action<Silence>? OnSilence { set; }

    /// <summary>Called whenever the node reports a change of the cluster's members, and again at its next result.</summary>
    Action<NamedMembers>? OnMembers { set; }

    /// <summary>Called when the client moves to another cluster, before a call can reach it.</summary>
    Action? OnMove { set; }

    /// <summary>Whether a connection is open, to a node that answers for itself and forwards nothing.</summary>
    bool IsDirect { get; }

    /// <summary>Ends the waiting calls, so that they can be sent to another node.</summary>
    void EndCalls(string reason);

    /// <summary>Gives later calls a new connection, if the address may lead to another node.</summary>
    void AvoidNode();
}
