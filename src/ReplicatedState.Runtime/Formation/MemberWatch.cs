using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Formation;

/// <summary>
/// Logs, once each, that a member has moved, has been away for long or is back, and checks whether this node still belongs to its cluster.
/// Owned by the supervisor.
/// </summary>
internal sealed class MemberWatch(
    NodeContext node, ClusterView view, GroupDirectory replicas, PeerRegistry peers, Handshake handshake, AddressBook book)
{
    private const int AwayMs = 30_000;
    private readonly HashSet<RaftId> _away = [];
    private readonly Dictionary<RaftId, long> _detourWarningsAtMs = [];
    private SystemState _seen = SystemState.Empty;
    private Greeting? _seenForeigner;
    private string? _apart;
    private bool _wasMember;
    private volatile bool _isRemoved;
    private volatile string? _missedRecovery;
    private volatile string? _stray;

    /// <summary>Whether this node has learned of its removal from the cluster. Any thread.</summary>
    public bool IsRemoved => _isRemoved;

    /// <summary>Why this node takes no calls or orders: it has missed a forced recovery, or is a stray. Else null. Any thread.</summary>
    public string? Superseded => _missedRecovery ?? _stray;

    /// <summary>Whether this node has founded a cluster alone, although another one has a member of its name. Any thread.</summary>
    public bool IsStray => _stray is not null;

    /// <summary>Checks the members, and returns why this node takes no part in the cluster; null if it does.</summary>
    public string? Look(long nowMs)
    {
        SystemState cluster = view.State;
        foreach ((_, Member member) in cluster.Members)
        {
            if (member.Id == node.Identity.RaftId)
                continue;
            if (!ReferenceEquals(cluster, _seen)
                && _seen.Members.TryGetValue(member.Id, out Member? before)
                && before.PeerAddress != member.PeerAddress)
                node.Log.MemberMoved(member.Name, before.PeerAddress, member.PeerAddress);
            LookAt(member, nowMs);
        }

        _seen = cluster;
        WarnOfStrangers(cluster);
        WarnOfStray(cluster);
        _isRemoved = HasLeft(cluster) || PeersSayRemoved();
        _missedRecovery ??= FindMissedRecovery(); // the survivor may move, or be replaced by an empty node
        _stray = IsAlone(cluster) && cluster.Removed.IsEmpty ? _stray ?? WhyStray() : null;
        string? apart = _isRemoved
            ? $"Node '{node.Options.Name}' was removed from the cluster. Stop it; or empty its data directory and add it as a new member."
            : Superseded ?? WhyApart();
        if (apart is not null && apart != _apart)
            node.Log.Refused(apart);
        return _apart = apart;
    }

    /// <summary>
    /// Warns if this node was first started without its peers: it is then a cluster of its own, and they wait for it for ever.
    /// </summary>
    private void WarnOfStrangers(SystemState cluster)
    {
        if (!IsAlone(cluster))
            return;
        foreach (Peer peer in peers.All)
        {
            if (peer.Greeting is { Cluster: null } && view.MemberOf(peer.Id) is null)
                handshake.Refusals.Tell(
                    "",
                    $"'{peer.Name}' waits to be taken in, and this node is alone in its cluster. Add the configured peers, "
                    + $"one after the other: POST /consensus/cluster/nodes, or IClusterAdmin.AddMemberAsync(\"{peer.Name}\").");
        }
    }

    /// <summary>A stray at a member's recorded address is refused in the log anyway. Only discovery finds one elsewhere.</summary>
    private void WarnOfStray(SystemState cluster)
    {
        if (book.MetForeigner is not { } foreign || ReferenceEquals(foreign, _seenForeigner))
            return;
        _seenForeigner = foreign;
        if (cluster.MemberNamed(foreign.Name) is { } member && member.Id != node.Identity.RaftId
            && member.PeerAddress != foreign.PeerAddress && peers.Find(member.Id) is not { IsConnected: true })
            handshake.Refusals.Tell(
                foreign.Name,
                $"{Mismatch(foreign)} It runs at {foreign.PeerAddress}, and has the name of a missing member. If that member has lost its "
                + "data and founded a cluster, stop it at once: new clients may write to it.");
    }

    private void LookAt(Member member, long nowMs)
    {
        if (peers.Find(member.Id) is not { } peer)
            return;
        WarnOfDetour(member, peer, nowMs);
        if (peer.IsConnected)
        {
            if (_away.Remove(member.Id))
                node.Log.MemberBack(member.Name);
        }
        else if (peer.IsSilent(nowMs, AwayMs) && _away.Add(member.Id))
        {
            node.Log.MemberAway(member.Name, member.PeerAddress, AwayMs / 1000, peer.Trouble ?? "it doesn't answer");
        }
    }

    /// <summary>The working link hides a wrong address, until a client is sent there or the other address is forgotten.</summary>
    private void WarnOfDetour(Member member, Peer working, long nowMs)
    {
        if (working.Greeting?.PeerAddress != member.PeerAddress
            || peers.At(member.Name, member.PeerAddress) is not { IsConnected: false } announced)
        {
            _detourWarningsAtMs.Remove(member.Id);
            return;
        }

        // The time of an outage doesn't count: afterwards, another address of the member may just answer first.
        if (_detourWarningsAtMs.TryAdd(member.Id, nowMs + AwayMs) || nowMs < _detourWarningsAtMs[member.Id])
            return;
        _detourWarningsAtMs[member.Id] = long.MaxValue;
        node.Log.MemberDetoured(member.Name, member.PeerAddress, working.Address, announced.Trouble ?? "it doesn't answer");
    }

    /// <summary>
    /// A configuration without this node isn't enough: a joining node reads those from before its addition. So an earlier one must have
    /// had it, or the records must agree.
    /// </summary>
    private bool HasLeft(SystemState cluster)
    {
        RaftId own = node.Identity.RaftId;
        if (replicas.Find(GroupId.System)?.LastStatus.CommittedConfiguration is not { Voters.Length: > 0 } members)
            return false;
        _wasMember |= members.IsMember(own);
        return !members.IsMember(own)
            && (_wasMember || cluster.Members.GetValueOrDefault(own)?.Standing == MemberStanding.Leaving || cluster.Removed.Contains(own));
    }

    /// <summary>
    /// A node that was away during its removal, or has restarted since, learns of it only from refusals. One is enough, because a removal
    /// is final, and other removed nodes still accept this one.
    /// </summary>
    private bool PeersSayRemoved()
    {
        foreach (Peer peer in peers.All)
        {
            if (peer.SaysRemoved)
                return true;
        }

        return false;
    }

    /// <summary>Nodes that have missed a recovery accept each other, and may have a majority. What they acknowledge is lost.</summary>
    private string? FindMissedRecovery()
    {
        foreach (Peer peer in peers.All)
        {
            if (peer.IsOfLaterEpoch)
                return $"ClusterMismatch: the cluster was recovered by force on '{peer.Name}' at {peer.Address}, so node "
                    + $"'{node.Options.Name}' takes no calls. If that recovery was a mistake, stop all nodes of the newer epoch, which "
                    + "loses their commands, and restart this node. Otherwise empty this node's data directory, and add it again.";
        }

        return null;
    }

    /// <summary>The only founder of a grown cluster founds another when it loses its disk.</summary>
    private string? WhyStray() => book.MetForeigner is { } foreign && SeeksPredecessor(foreign)
        ? $"{Mismatch(foreign)} The data directory of this node holds a cluster of its own, so it takes no calls. If the other cluster "
            + "has your data, move that directory aside, list the other members in this node's peers, and readmit it. If this node has "
            + "your data, stop the other cluster or give it another cluster_id, and restart this node."
        : null;

    private string? WhyApart()
    {
        // The data directory holds a cluster of one, although this node was to be a member of a larger one. It would accept writes that the
        // others never see.
        if (IsAlone(view.State) && book.MetForeigner is { } foreign && ShouldBeWith(foreign))
            return $"{Mismatch(foreign)} "
                + (view.State.Removed.Contains(foreign.Node)
                    ? "This node was restored from a backup of that cluster. Stop the old nodes; then restart this node, or add a member."
                    : "The data directory of this node holds a cluster of its own.");
        string? refusal = null;
        foreach (Peer peer in peers.All)
        {
            if (peer.IsConnected)
                return null;
            refusal ??= peer.Refusal;
        }

        return refusal;
    }

    private bool ShouldBeWith(Greeting foreign) =>
        node.Options.Peers.Count > 1 || node.Options.ExpectedNodes > 1 || foreign.PeerNames.Contains(node.Options.Name);

    /// <summary>
    /// Whether a foreigner has dialled this node's name with another id. The name alone isn't enough, because the foreigner may be the
    /// stray. Nor is the id alone, because this node may have got the address of a stranger.
    /// </summary>
    private bool SeeksPredecessor(Greeting foreign) =>
        foreign.ExpectedName == node.Options.Name && !foreign.ExpectedId.IsNone && foreign.ExpectedId != node.Identity.RaftId;

    /// <summary>A joining node reads records in which the founder is alone.</summary>
    private bool IsAlone(SystemState cluster) => cluster.Members.Count == 1 && cluster.Members.ContainsKey(node.Identity.RaftId);

    private string Mismatch(Greeting foreign) =>
        $"ClusterMismatch: node '{foreign.Name}' belongs to the cluster {foreign.Cluster}, this node '{node.Options.Name}' to "
        + $"{node.Identity.ClusterGuid}; both are labelled '{foreign.ClusterLabel}'.";
}
