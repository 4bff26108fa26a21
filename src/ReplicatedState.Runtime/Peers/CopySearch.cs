using ReplicatedState.Consensus;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Runtime.Peers;

/// <summary>
/// Asks whether a member still answers at its address while another node comes with its id. An open stream doesn't prove that: it outlasts
/// a lost host until its ping times out. Owned by the supervisor.
/// </summary>
internal sealed class CopySearch(ClusterView view, AddressBook book, PeerRegistry peers, Handshake handshake, ITransport transport)
{
    private readonly Dictionary<(RaftId Node, string Address), (AddressProbe Probe, IPeerLink Link)> _probes = [];

    /// <summary>Marks a node as a copy if the member has answered, and forgets it if the member's stream has ended.</summary>
    public void Look()
    {
        if (handshake.Copies.IsEmpty)
            return;
        foreach (((RaftId Node, string Address) suspect, bool isCopy) in handshake.Copies)
        {
            if (!isCopy)
                LookAt(suspect);
        }
    }

    /// <summary>Ends all probes.</summary>
    public void Close()
    {
        foreach ((_, IPeerLink link) in _probes.Values)
            link.Dispose();
        _probes.Clear();
    }

    private void LookAt((RaftId Node, string Address) suspect)
    {
        (AddressProbe? Probe, IPeerLink? Link) open = _probes.GetValueOrDefault(suspect);
        if (open.Probe?.Answer is { } answer && answer.Node == suspect.Node && answer.PeerAddress != suspect.Address)
        {
            handshake.Copies[suspect] = true;
        }
        else if (view.MemberOf(suspect.Node) is { } member && peers.At(member.Name, member.PeerAddress) is { IsConnected: true })
        {
            if (open.Probe is null)
            {
                var probe = new AddressProbe(member.PeerAddress, handshake, book);
                _probes[suspect] = (probe, transport.Connect(probe.Address, probe));
            }

            return;
        }
        else
        {
            handshake.Copies.TryRemove(suspect, out _);
        }

        open.Link?.Dispose();
        _probes.Remove(suspect);
    }
}
