namespace ReplicatedState.Client;

/// <summary>
/// The node that a machine's calls are sent to: the known leader, or else the next node in the directory. A call can also be bound to one
/// node.
/// </summary>
/// <param name="directory">The known nodes.</param>
/// <param name="only">The only node that can answer, even if it fails; null if any node can.</param>
internal sealed class PreferredEndpoint(EndpointDirectory directory, IClientEndpoint? only = null)
{
    private volatile IClientEndpoint _current = only ?? directory.First;

    /// <summary>The node for the next call.</summary>
    public IClientEndpoint Current => _current;

    /// <summary>Switches to the leader that a node named. Returns false if there is no other node to switch to.</summary>
    public bool TryFollow(string? address, IClientEndpoint asked)
    {
        if (only is not null || address is null || directory.Find(address) is not { } leader || ReferenceEquals(leader, asked))
            return false;
        leader.Encourage();
        _current = leader;
        return true;
    }

    /// <summary>Switches to a node that has answered. Called for every command, so it writes only what changes.</summary>
    public void MoveTo(IClientEndpoint answering)
    {
        if (only is null && !ReferenceEquals(_current, answering))
            _current = answering;
    }

    /// <summary>Switches from a node that could not answer to the next one, unless another call already did.</summary>
    public void Leave(IClientEndpoint failed)
    {
        if (only is null && ReferenceEquals(_current, failed))
            Interlocked.CompareExchange(ref _current!, directory.After(failed), failed);
    }
}
