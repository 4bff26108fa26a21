using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Peers;

/// <summary>
/// Probes the addresses that discovery lists, as long as the node misses its cluster or a member. Owned by the supervisor.
/// </summary>
internal sealed class PeerSearch(NodeContext node, AddressBook book, PeerRegistry peers, Handshake handshake, ITransport transport)
{
    private readonly List<(AddressProbe Probe, IPeerLink Link)> _probes = [];

    /// <summary>The probes under way.</summary>
    public IEnumerable<AddressProbe> Probes => _probes.Select(static open => open.Probe);

    /// <summary>The other nodes that may belong to this node's cluster, each once, with an address at which it answers.</summary>
    public IReadOnlyList<(Greeting Node, string Address)> Found { get; private set; } = [];

    /// <summary>Starts and ends probes, and collects their answers. Returns whether the search goes on.</summary>
    public bool Look(SystemState cluster)
    {
        if (!node.Options.UsesDiscovery)
            return false;
        book.IsNeeded = cluster.Members.IsEmpty || IsAnyPeerSilent();
        // A node that is alone but expects others also asks: their answers show whether it is in the wrong cluster.
        if (!book.IsNeeded && !(cluster.Members.Count == 1 && node.Options.ExpectedNodes > 1))
        {
            Close();
            return false;
        }

        Search(cluster);
        return true;
    }

    /// <summary>Ends all probes.</summary>
    public void Close()
    {
        foreach ((_, IPeerLink link) in _probes)
            link.Dispose();
        _probes.Clear();
    }

    /// <summary>A method of its own, because its closures would be allocated at rest too.</summary>
    private void Search(SystemState cluster)
    {
        Probe([.. book.Listed.Where(address => !IsMemberAt(cluster, address))]);
        // A connection that works stays, whatever discovery lists.
        var found = Found.Where(known => peers.At(known.Node.Name, known.Address)?.Greeting?.Node == known.Node.Node).ToList();
        foreach (AddressProbe probe in Probes)
        {
            if (probe.Answer is { } answer && MayBePeer(answer) && !found.Exists(known => known.Node.Node == answer.Node))
                found.Add((answer, probe.Address));
        }

        Found = found;
    }

    private void Probe(List<string> addresses)
    {
        foreach ((AddressProbe Probe, IPeerLink Link) open in _probes.ToArray())
        {
            if (addresses.Remove(open.Probe.Address))
                continue;
            open.Link.Dispose();
            _probes.Remove(open);
        }

        foreach (string address in addresses)
        {
            var probe = new AddressProbe(address, handshake, book);
            _probes.Add((probe, transport.Connect(address, probe)));
        }
    }

    private bool IsAnyPeerSilent()
    {
        foreach (Peer peer in peers.All)
        {
            if (peer.IsSilent(node.Clock.MonotonicMs))
                return true;
        }

        return false;
    }

    private bool IsMemberAt(SystemState cluster, string address) => cluster.Members.Values.Any(member =>
        member.Id == node.Identity.RaftId ? address == node.Options.PeerAddress : peers.At(member.Name, address)?.IsConnected == true);

    private bool MayBePeer(Greeting other) =>
        other.Name != node.Options.Name
        && other.ClusterLabel == node.Options.ClusterLabel
        && (other.Cluster is null || node.Identity.ClusterGuid is null || other.Cluster == node.Identity.ClusterGuid);
}
