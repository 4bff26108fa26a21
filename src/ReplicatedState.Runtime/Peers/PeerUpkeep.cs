using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Space;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Peers;

/// <summary>
/// Keeps streams open to the members of the cluster: first to the configured peers, and to the recorded members as soon as they are known.
/// Owned by the supervisor.
/// </summary>
internal sealed class PeerUpkeep(
    NodeContext node,
    ClusterView view,
    PeerRegistry peers,
    Handshake handshake,
    PeerSearch search,
    CopySearch copies,
    SupervisorQueue supervisor,
    DiskSpace space,
    IFrameRouter router,
    ITransport transport,
    AddressFile addresses)
{
    private SystemState? _seen;
    private List<(string Name, string Address, RaftId Id)> _seenKnown = [];
    private int _seenChanges;
    private List<(string Name, string Address, RaftId Id)> _seenElsewhere = [];

    /// <summary>Adjusts the peers to what is known now.</summary>
    public void Look()
    {
        SystemState cluster = view.State;
        copies.Look();
        if (search.Look(cluster)
            || !ReferenceEquals(cluster, _seen)
            || handshake.Heard.Changes != _seenChanges
            || _seenElsewhere.Count > 0
            || !AreAllConnected())
            Follow(cluster);
    }

    private void Follow(SystemState cluster)
    {
        RememberAddresses(cluster);
        List<(string Name, string Address, RaftId Id)> known = Recorded(cluster, handshake.Heard.NotRecordedYet(cluster));
        List<(string Name, string Address, RaftId Id)> elsewhere = Elsewhere(cluster);
        if (ReferenceEquals(cluster, _seen) && known.SequenceEqual(_seenKnown) && elsewhere.SequenceEqual(_seenElsewhere))
            return;
        (_seen, _seenKnown, _seenElsewhere) = (cluster, [.. known], elsewhere);
        // A node that is alone in its cluster but configured with peers also dials those: their answers show whether it is in the wrong
        // cluster.
        if (cluster.Members.Count <= 1)
            known.AddRange(Configured().Where(configured => known.All(other => other.Name != configured.Name)));
        Adjust([.. known, .. elsewhere]);
    }

    /// <summary>Closes all streams.</summary>
    public void Close()
    {
        search.Close();
        copies.Close();
        foreach (Peer peer in peers.All)
            peer.Dispose();
    }

    private bool AreAllConnected()
    {
        foreach (Peer peer in peers.All)
        {
            if (!peer.IsConnected)
                return false;
        }

        return true;
    }

    private List<(string Name, string Address, RaftId Id)> Configured()
    {
        var wanted = new List<(string, string, RaftId)>();
        foreach (PeerAddress peer in node.Options.Peers.OrderBy(static peer => peer.Name, StringComparer.Ordinal))
        {
            if (peer.Name != node.Options.Name)
                wanted.Add((peer.Name, peer.Address, RaftId.None));
        }

        return wanted;
    }

    private List<(string Name, string Address, RaftId Id)> Recorded(SystemState cluster, List<Greeting> notRecorded)
    {
        // Without the records, a member can't be told from a replaced node of its name that still runs. So both are dialled.
        List<(string Name, string Address, RaftId Id)> wanted = [.. notRecorded
            .OrderByDescending(heard => handshake.Heard.HasStreamFrom(heard.Node))
            .DistinctBy(static heard => (heard.Name, heard.PeerAddress))
            .Select(static heard => (heard.Name, heard.PeerAddress, heard.Node))];
        foreach (Member member in cluster.Members.Values)
        {
            if (IsDialled(cluster, member) && notRecorded.TrueForAll(heard => heard.Name != member.Name))
                wanted.Add((member.Name, member.PeerAddress, member.Id));
        }

        // Records that are still being read may contain an earlier node with this node's name and address.
        return [.. wanted
            .Where(peer => peer.Id != node.Identity.RaftId && peer.Name != node.Options.Name)
            .OrderBy(static peer => peer.Name, StringComparer.Ordinal)];
    }

    /// <summary>
    /// A name that has passed to another id is dialled with that id. The former id votes until it has left, so it is dialled too if it
    /// comes back. At one address, only the id that runs is dialled.
    /// </summary>
    private bool IsDialled(SystemState cluster, Member member)
    {
        Member current = cluster.MemberNamed(member.Name)!;
        return member.Id == current.Id
            ? !cluster.Members.Values.Any(other => other.PeerAddress == current.PeerAddress && HasReturned(other))
            : HasReturned(member);

        bool HasReturned(Member former) => former.Name == current.Name && former.Id != current.Id
            && handshake.Heard.HasStreamFrom(former.Id)
            && (former.PeerAddress != current.PeerAddress || !handshake.Heard.HasStreamFrom(current.Id));
    }

    /// <summary>
    /// Members that don't answer at their recorded address, with the addresses that the configuration, their own last greeting, other
    /// members and discovery name. If a whole cluster has moved, no leader can record the new addresses before they are dialled.
    /// </summary>
    private List<(string Name, string Address, RaftId Id)> Elsewhere(SystemState cluster)
    {
        var elsewhere = new List<(string Name, string Address, RaftId Id)>();
        List<NodePlace> hearsay = handshake.Heard.Hearsay;
        // The cluster that a newcomer is to join may contain none of its configured peers.
        if (cluster.Members.IsEmpty)
        {
            elsewhere.AddRange(hearsay
                .Where(place => place.Name != node.Options.Name && node.Options.Peers.All(peer => peer.Name != place.Name))
                .Select(static place => (place.Name, place.Address, place.Node)));
            foreach ((Greeting found, string address) in search.Found)
            {
                bool isFounder = node.Options.Peers.Count == 0 && handshake.PeerNames.Contains(found.Name);
                bool isDialled = elsewhere.Concat(Configured()).Any(other => other.Name == found.Name && other.Address == address);
                if ((isFounder || found.Cluster is not null) && !isDialled)
                    elsewhere.Add((found.Name, address, found.Node));
            }
        }

        foreach (Member member in cluster.Members.Values)
        {
            Peer? recorded = peers.At(member.Name, member.PeerAddress);
            if (member.Id == node.Identity.RaftId || cluster.MemberNamed(member.Name) != member || recorded is { IsConnected: true })
                continue;

            // Records that are being read pass through former addresses. A working link stays until the recorded one works.
            if (recorded?.IsSilent(node.Clock.MonotonicMs) != true)
            {
                if (peers.Find(member.Id) is { IsConnected: true } working)
                    elsewhere.Add((member.Name, working.Address, member.Id));
                continue;
            }

            IEnumerable<string> configured = node.Options.Peers.Where(peer => peer.Name == member.Name).Select(static peer => peer.Address);
            string? told = addresses.Known.GetValueOrDefault(member.Id);
            elsewhere.AddRange(configured
                .Append(told)
                .Concat(hearsay.Where(place => place.Node == member.Id).Select(static place => place.Address))
                .Concat(search.Found.Where(found => found.Node.Node == member.Id).Select(static found => found.Address))
                .OfType<string>()
                .Distinct()
                .Where(address => address != member.PeerAddress)
                .Select(address => (member.Name, address, member.Id)));
        }

        return elsewhere;
    }

    /// <summary>
    /// Saves the addresses that nodes have named. After a restart, the records may be older than these, and the newest records may be on a
    /// member that has moved.
    /// </summary>
    private void RememberAddresses(SystemState cluster)
    {
        int changes = handshake.Heard.Changes;
        if (changes == _seenChanges || cluster.Members.IsEmpty)
            return;
        supervisor.WaitForDisk(() => addresses.Learn(
            handshake.Heard.Addresses.Where(heard => cluster.Members.ContainsKey(heard.Key)),
            cluster.Removed.Contains,
            mayWrite: !space.IsLow));
        _seenChanges = changes;
    }

    private void Adjust(List<(string Name, string Address, RaftId Id)> wanted)
    {
        ReadOnlySpan<Peer> present = peers.All;
        var next = new Peer[wanted.Count];
        var added = new List<Peer>();
        for (int i = 0; i < next.Length; i++)
        {
            (string name, string address, RaftId id) = wanted[i];
            foreach (Peer peer in present)
            {
                // A stream belongs to the node that answered. If another node has the name by now, it is dialled anew.
                if (peer.Name == name && peer.Address == address && (id.IsNone || peer.Id.IsNone || peer.Id == id))
                    next[i] = peer;
            }

            if (next[i] is null)
                added.Add(next[i] = new Peer(name, address, id, node.Clock.MonotonicMs));
            else if (!id.IsNone)
                next[i].Id = id;
        }

        peers.Replace(next);
        foreach (Peer old in present)
        {
            if (!next.Contains(old))
                old.Dispose();
        }

        foreach (Peer peer in added)
            peer.Attach(transport.Connect(peer.Address, new PeerDialler(node, view, handshake, supervisor, router, peer)));
    }
}
