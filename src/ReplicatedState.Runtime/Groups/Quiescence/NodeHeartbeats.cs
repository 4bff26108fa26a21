using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Exchanges one heartbeat an interval with each peer for all idle groups, and wakes a quiescent group when a peer stops naming it. Any
/// thread.
/// </summary>
/// <remarks>
/// A leader names its idle groups, and a follower answers with those that are idle there too. Each heartbeat repeats everything, so a
/// lost one, a restart or a new leader needs no handling: the group is missing from the next heartbeat, or none comes.
/// </remarks>
internal sealed class NodeHeartbeats(NodeContext node, PeerRegistry peers, PeerSender sender, GroupDirectory groups)
{
    private readonly Lock _gate = new();
    private readonly List<Partner> _partners = [];
    private readonly GroupSet _led = new();
    private readonly GroupSet _quiescent = new();
    private readonly GroupSet _scratch = new();
    private readonly NodeHeartbeat _outgoing = new();
    private (QuiescentRoles Roles, long UntilMs) _allowed;

    /// <summary>Without the supervisor's looks, nothing would notice a silent peer.</summary>
    private QuiescentRoles Allowed => node.Clock.MonotonicMs <= _allowed.UntilMs ? _allowed.Roles : QuiescentRoles.None;

    /// <summary>How many of the groups that this node leads are idle, and how many of those are quiescent.</summary>
    public (int Idle, int Quiescent) CountLed()
    {
        lock (_gate)
            return (_led.Count, _scratch.CopyFrom(_led).IntersectWith(_quiescent).Count);
    }

    /// <summary>Adds a group that has become idle.</summary>
    public void Add(GroupId group, in CoreStatus status)
    {
        lock (_gate)
        {
            if (status.Role != RaftRole.Leader)
            {
                PartnerOf(status.Leader).Idle.Followed.Add(group);
                return;
            }

            _led.Add(group);
            foreach (RaftId member in status.Configuration.Members())
            {
                if (member != node.Identity.RaftId)
                    PartnerOf(member).Idle.Led.Add(group);
            }
        }
    }

    /// <summary>Removes a group that has work again, or was retired.</summary>
    public void Remove(GroupId group)
    {
        lock (_gate)
        {
            _led.Remove(group);
            _quiescent.Remove(group);
            foreach (Partner partner in _partners)
            {
                partner.Idle.Led.Remove(group);
                partner.Idle.Followed.Remove(group);
            }
        }
    }

    /// <summary>Whether an idle group may stop ticking. If so, it gets mail when that ends.</summary>
    public bool TryQuiesce(GroupId group, long nowMs)
    {
        lock (_gate)
        {
            if (Allowed < (_led.Contains(group) ? QuiescentRoles.All : QuiescentRoles.Followers))
                return false;
            foreach (Partner partner in _partners)
            {
                ForgetIfSilent(partner, nowMs);
                if ((partner.Idle.Led.Contains(group) && !partner.Heard.Followed.Contains(group))
                    || (partner.Idle.Followed.Contains(group) && !partner.Heard.Led.Contains(group)))
                    return false;
            }

            _quiescent.Add(group);
            return true;
        }
    }

    /// <summary>When the last node heartbeat of a quiescent group's member arrived.</summary>
    public long HeardAtMs(RaftId member)
    {
        lock (_gate)
            return PartnerOf(member).HeardAtMs;
    }

    /// <summary>Notices silent peers, and sends the heartbeats. Called by the supervisor.</summary>
    /// <param name="allowed">The replicas that may be quiescent. The others are woken.</param>
    /// <param name="isDue">Whether an interval has passed since the last heartbeats.</param>
    /// <param name="nowMs">The monotonic clock.</param>
    public void Look(QuiescentRoles allowed, bool isDue, long nowMs)
    {
        lock (_gate)
        {
            _allowed = (allowed, nowMs + QuiescenceTiming.ValidMs(node.Options.Raft));
            if (allowed != QuiescentRoles.All)
                Wake(_scratch.CopyFrom(allowed == QuiescentRoles.None ? _quiescent : _led));
            foreach (Partner partner in _partners)
                ForgetIfSilent(partner, nowMs);
            _partners.RemoveAll(static partner => partner.Idle.IsEmpty && partner.Heard.IsEmpty && !partner.MayRelyOnThisNode);
        }

        foreach (Peer peer in peers.All)
        {
            FrameBuffer? frame = null;
            lock (_gate)
            {
                // An empty heartbeat wakes the peer's groups sooner than its timeout would.
                if (peer.IsConnected && Find(peer.Id) is { } partner && ComposeFor(partner) is var heartbeat
                    && (heartbeat.IsEmpty ? partner.MayRelyOnThisNode : isDue && !heartbeat.Led.IsEmpty))
                    frame = Encode(heartbeat, partner);
            }

            Send(peer, frame);
        }
    }

    /// <summary>Takes a peer's heartbeat, and answers it unless this node's own next heartbeat will.</summary>
    /// <exception cref="WireFormatException">The bytes are no node heartbeat.</exception>
    public void OnHeartbeat(RaftId from, in ReadOnlySequence<byte> body)
    {
        FrameBuffer? answer = null;
        lock (_gate)
        {
            Partner partner = PartnerOf(from);
            partner.Heard.Read(body);
            if (!partner.Heard.IsEmpty)
                partner.HeardAtMs = node.Clock.MonotonicMs;
            WakeUnnamed(partner);
            if (!partner.Heard.Led.IsEmpty && ComposeFor(partner) is { Led.IsEmpty: true } heartbeat)
                answer = Encode(heartbeat, partner);
        }

        Send(peers.Find(from), answer);
    }

    private static FrameBuffer Encode(NodeHeartbeat heartbeat, Partner partner)
    {
        partner.MayRelyOnThisNode = !heartbeat.IsEmpty;
        FrameBuffer frame = FrameHeader.RentFrame();
        heartbeat.Write(frame);
        return frame;
    }

    private NodeHeartbeat ComposeFor(Partner partner)
    {
        _outgoing.Clear();
        if (Allowed == QuiescentRoles.All)
            _outgoing.Led.CopyFrom(partner.Idle.Led);
        if (Allowed != QuiescentRoles.None)
            _outgoing.Followed.CopyFrom(partner.Idle.Followed).IntersectWith(partner.Heard.Led);
        return _outgoing;
    }

    /// <summary>Outside the lock, because the transport may write to its socket on this thread.</summary>
    private void Send(Peer? peer, FrameBuffer? frame)
    {
        if (frame is not null && peer is { Greeting.ReadsNodeHeartbeats: true })
            sender.TrySend(peer, Lane.Control, FrameKind.NodeHeartbeat, frame);
        else
            frame?.Dispose();
    }

    private void ForgetIfSilent(Partner partner, long nowMs)
    {
        if (nowMs - partner.HeardAtMs <= QuiescenceTiming.ValidMs(node.Options.Raft) || partner.Heard.IsEmpty)
            return;
        partner.Heard.Clear();
        WakeUnnamed(partner);
    }

    private void WakeUnnamed(Partner partner)
    {
        Wake(_scratch.CopyFrom(partner.Idle.Led).ExceptWith(partner.Heard.Followed));
        Wake(_scratch.CopyFrom(partner.Idle.Followed).ExceptWith(partner.Heard.Led));
    }

    private void Wake(GroupSet candidates)
    {
        _quiescent.ExceptWith(candidates.IntersectWith(_quiescent));
        while (candidates.TryTake(out GroupId group))
        {
            if (groups.Find(group) is { } replica)
                replica.Shard.Post(ShardMail.Wake(replica));
        }
    }

    private Partner? Find(RaftId id)
    {
        foreach (Partner partner in _partners)
        {
            if (partner.Id == id)
                return partner;
        }

        return null;
    }

    private Partner PartnerOf(RaftId id)
    {
        if (Find(id) is { } known)
            return known;
        _partners.Add(new Partner(id));
        return _partners[^1];
    }

    /// <summary>A node with which this one shares idle groups.</summary>
    private sealed class Partner(RaftId id)
    {
        public RaftId Id { get; } = id;

        /// <summary>The groups that are idle here: those that this node leads, and those that the partner leads.</summary>
        public NodeHeartbeat Idle { get; } = new();

        /// <summary>Its last heartbeat; empty once that is too old.</summary>
        public NodeHeartbeat Heard { get; } = new();

        /// <summary>When its last heartbeat arrived that named any group.</summary>
        public long HeardAtMs { get; set; }

        /// <summary>Whether the last heartbeat to it named any group.</summary>
        public bool MayRelyOnThisNode { get; set; }
    }
}
