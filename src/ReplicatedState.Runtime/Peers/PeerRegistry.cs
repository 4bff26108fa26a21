using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Peers;

/// <summary>The other nodes that this one sends to. The owning actor replaces them all at once; any thread reads them.</summary>
internal sealed class PeerRegistry
{
    private Peer[] _peers = [];

    /// <summary>All peers, in the order of their names.</summary>
    public ReadOnlySpan<Peer> All => Volatile.Read(ref _peers);

    /// <summary>
    /// The peer with an id; null if its address isn't known. If the node is dialled at two addresses, this is the peer that is connected.
    /// </summary>
    public Peer? Find(RaftId id)
    {
        Peer? found = null;
        foreach (Peer peer in Volatile.Read(ref _peers))
        {
            if (peer.Id != id)
                continue;
            if (peer.IsConnected)
                return peer;
            found ??= peer;
        }

        return found;
    }

    /// <summary>The peer that is dialled at an address; null if there is none.</summary>
    public Peer? At(string name, string address)
    {
        foreach (Peer peer in Volatile.Read(ref _peers))
        {
            if (peer.Name == name && peer.Address == address)
                return peer;
        }

        return null;
    }

    /// <summary>The working link to a node that announces an address at which it is silent; null if there is none.</summary>
    public Peer? DetourTo(string announced, long nowMs)
    {
        // If two members announce the address, calls to it may be meant for the one that really is there.
        Peer[] peers = Volatile.Read(ref _peers);
        return Array.FindAll(peers, peer => peer.Address == announced) is [var only] && only.IsSilent(nowMs)
            ? Array.Find(peers, peer => peer.Name == only.Name && peer.Greeting?.PeerAddress == announced)
            : null;
    }

    /// <summary>Resets the backoff of dialling a node: it has dialled this one, so it can be dialled too.</summary>
    public void Encourage(string name)
    {
        foreach (Peer peer in Volatile.Read(ref _peers))
        {
            if (peer.Name == name)
                peer.Encourage();
        }
    }

    /// <summary>Replaces all peers.</summary>
    public void Replace(Peer[] peers) => Volatile.Write(ref _peers, peers);
}
