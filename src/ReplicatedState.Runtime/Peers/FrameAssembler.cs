using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Peers;

/// <summary>Packs the messages that one actor sends during a turn, for all groups, into one frame per peer and lane.</summary>
/// <remarks>So the heartbeats of all groups share a frame. Owned by one actor; the peers that it sends frames to are shared.</remarks>
internal sealed class FrameAssembler(PeerRegistry peers, Func<FrameHeader> header, int frameBytesMax)
{
    /// <summary>A frame that reaches this size is sent before the turn ends.</summary>
    private const int FrameBytesAimed = 256 * 1024;

    private const int EntryBytesMax = 40;
    private const int MessageBytesMax = 256;
    private readonly List<Outgoing> _outgoing = [];
    private readonly List<RaftId> _unreachable = [];

    /// <summary>The peers that a frame didn't reach since <see cref="ForgetUnreachable"/>.</summary>
    public IReadOnlyList<RaftId> Unreachable => _unreachable;

    /// <summary>Clears <see cref="Unreachable"/>.</summary>
    public void ForgetUnreachable() => _unreachable.Clear();

    /// <summary>Adds a message. A message to an unknown node is dropped, as a network would.</summary>
    public void Add(in Message message) => Add(message, message.Entries.IsEmpty ? Lane.Control : Lane.Bulk);

    /// <summary>Adds a message to the control or the bulk lane.</summary>
    public void Add(in Message message, Lane lane)
    {
        if (peers.Find(message.To) is not { } peer)
            return;
        Outgoing outgoing = For(peer);
        if (lane == Lane.Control)
        {
            Append(
                peer, Lane.Control, ref outgoing.Control, message, MessageBytesMax + (message.Snapshot is null ? 0 : MessageBytesMax * 64));
            return;
        }

        int size = MessageBytesMax;
        foreach (ref readonly Entry entry in message.Entries.Span)
            size += EntryBytesMax + entry.Payload.Length;
        Append(peer, Lane.Bulk, ref outgoing.Bulk, message, size);
    }

    /// <summary>Sends everything.</summary>
    public void Flush()
    {
        foreach (Outgoing outgoing in _outgoing)
        {
            if (outgoing.Control is not null)
                Send(outgoing.Peer, Lane.Control, ref outgoing.Control);
            if (outgoing.Bulk is not null)
                Send(outgoing.Peer, Lane.Bulk, ref outgoing.Bulk);
        }
    }

    private void Append(Peer peer, Lane lane, ref FrameBuffer? frame, in Message message, int size)
    {
        if (frame is not null && frame.Length + size > frameBytesMax)
            Send(peer, lane, ref frame);
        frame ??= FrameHeader.RentFrame();
        if (lane == Lane.Bulk)
            frame.GetSpan(size); // grows it once, instead of copying it at each doubling
        MessageCodec.Write(frame, message);
        if (frame.Length >= FrameBytesAimed)
            Send(peer, lane, ref frame);
    }

    private void Send(Peer peer, Lane lane, ref FrameBuffer? frame)
    {
        FrameBuffer sealedFrame = frame!;
        frame = null;
        (header() with { To = peer.Id }).Seal(sealedFrame);
        if (!peer.TrySend(lane, sealedFrame) && !_unreachable.Contains(peer.Id))
            _unreachable.Add(peer.Id);
    }

    private Outgoing For(Peer peer)
    {
        foreach (Outgoing known in _outgoing)
        {
            if (ReferenceEquals(known.Peer, peer))
                return known;
        }

        var added = new Outgoing(peer);
        _outgoing.RemoveAll(old => old.Peer.IsDisposed);
        _outgoing.Add(added);
        return added;
    }

    private sealed class Outgoing(Peer peer)
    {
        public FrameBuffer? Control;
        public FrameBuffer? Bulk;

        public Peer Peer { get; } = peer;
    }
}
