namespace ReplicatedState.Runtime.Peers;

/// <summary>
/// Binds a node's id to an address. The claim ends when another node is accepted with this id; frames on the first node's streams are
/// refused from then on.
/// </summary>
internal sealed class PeerClaim(string address)
{
    private volatile bool _isOver;
    private int _streams;

    /// <summary>The address that the node has named as its own.</summary>
    public string Address => address;

    /// <summary>True once another node has the id.</summary>
    public bool IsOver
    {
        get => _isOver;
        set => _isOver = value;
    }

    /// <summary>Whether the node has a stream open to this one.</summary>
    public bool HasStreams => Volatile.Read(ref _streams) > 0;

    public void OnStreamOpened() => Interlocked.Increment(ref _streams);

    public void OnStreamClosed() => Interlocked.Decrement(ref _streams);
}
