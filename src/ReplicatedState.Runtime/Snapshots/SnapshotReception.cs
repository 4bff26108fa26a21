using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Space;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Snapshots;

/// <summary>
/// The receiving side of transfers: one file at a time for each group. A partial file is kept when its transfer is interrupted. Owned by
/// the snapshot worker.
/// </summary>
/// <remarks>
/// Received bytes belong to the file, which is identified by position and hash, and not to one transfer: every sender that offers this file
/// is told where to continue. Only the leader of the newest term is accepted. A chunk counts only in the transfer that was answered last,
/// at the offset where the file ends. So chunks that are late, duplicated or out of order do no harm, whatever their offset.
/// </remarks>
internal sealed class SnapshotReception(
    NodeContext node, SnapshotStore files, PeerSender sender, DiskSpace space, ISnapshotClients clients, TransferLog log)
{
    private readonly List<Incoming> _incoming = [];
    private readonly Dictionary<GroupId, (RaftId From, ulong Transfer, ulong Index)> _delivered = [];
    private readonly Dictionary<GroupId, LogPosition> _tooLarge = [];

    /// <summary>Handles an offer or a chunk.</summary>
    public void OnMessage(RaftId from, in SnapshotMessage message)
    {
        if (clients.FindClient(message.Group) is not { } client)
            return;
        try
        {
            if (message.Kind == SnapshotMessageKind.Offer)
                OnOffer(client, from, message);
            else
                OnChunk(client, from, message);
        }
        catch (InvalidSnapshotException damaged)
        {
            log.Trouble(message.Group, from, damaged.Message);
            Forget(message.Group);
            Answer(from, message, SnapshotMessageKind.Refused, 0, damaged.Message);
        }
    }

    /// <summary>Closes a group's partial file, if it has one.</summary>
    public void Forget(GroupId group)
    {
        if (Find(group) is not { } incoming)
            return;
        _incoming.Remove(incoming);
        incoming.Receiver.Dispose();
    }

    /// <summary>Closes a group's partial file if the node has a newer snapshot: it has caught up by entries.</summary>
    public void ForgetOlder(GroupId group, LogPosition than)
    {
        if (Find(group)?.Position.Index < than.Index)
            Forget(group);
    }

    /// <summary>Closes all files. Received bytes stay on the disk.</summary>
    public void Close()
    {
        foreach (Incoming incoming in _incoming)
            incoming.Receiver.Dispose();
        _incoming.Clear();
    }

    private void OnOffer(ISnapshotClient client, RaftId from, in SnapshotMessage offer)
    {
        (RaftId From, ulong Transfer, ulong Index) delivered = _delivered.GetValueOrDefault(offer.Group);
        if ((delivered.From, delivered.Transfer) == (from, offer.Transfer))
        {
            Answer(from, offer, SnapshotMessageKind.Done, offer.Bytes, "");
            return;
        }

        Incoming? running = Find(offer.Group);
        if ((WhyRefuse(offer, running) ?? WhyWait(client, delivered.Index, offer)) is { } reason)
        {
            Answer(from, offer, SnapshotMessageKind.Refused, 0, reason);
            return;
        }

        // Before the space is judged: the part of another file may be what fills the disk, and no sender will continue it.
        if (running?.Receiver.Receives(offer.Position, offer.Bytes, offer.Sha256) != true)
        {
            running = null;
            Forget(offer.Group);
            files.DeleteOtherParts(offer.Group, offer.Position, offer.Sha256);
            files.DeleteSetAside(offer.Group);
        }

        if (running is null && ReopenIfFitting(offer) is { } reopened)
        {
            client.OnSnapshotOffered(offer.Position.Index);
            Begin(client, from, offer, reopened);
            return;
        }

        if (WhyNoSpace(running) is { } lowSpace)
        {
            Answer(from, offer, SnapshotMessageKind.Refused, 0, lowSpace);
            return;
        }

        if (running is not null && running.From == from && running.Transfer == offer.Transfer)
        {
            Continue(client, running, offer);
            return;
        }

        client.OnSnapshotOffered(offer.Position.Index);
        if (running is not null)
        {
            // Opening the file again would write all of it again, and the sender might give up meanwhile.
            _incoming.Remove(running);
            Begin(client, from, offer, running.Receiver);
            return;
        }

        if (FindPresent(offer) is { } present)
        {
            // The file has arrived before, but the answer was lost or the snapshot wasn't installed.
            Deliver(client, from, offer, present);
            return;
        }

        SnapshotReceiver receiver = files.Receive(offer.Group, offer.Position, offer.Bytes, offer.Sha256);
        if (MissingBytes(receiver) + AwaitedBytes() > space.FreeBytes - space.LowBytes)
        {
            receiver.Dispose();
            RefuseTooLarge(from, offer);
            return;
        }

        Begin(client, from, offer, receiver);
    }

    private void RefuseTooLarge(RaftId from, in SnapshotMessage offer)
    {
        string reason = $"Node {node.Options.Name} has too little space for a snapshot of {offer.Bytes} bytes, "
            + $"beside the {space.LowBytes} that must stay free (storage.low_space): make room.";
        if (_tooLarge.GetValueOrDefault(offer.Group) != offer.Position)
            log.Trouble(offer.Group, from, reason);
        _tooLarge[offer.Group] = offer.Position;
        Answer(from, offer, SnapshotMessageKind.Refused, 0, reason);
    }

    private static long MissingBytes(SnapshotReceiver receiver) => receiver.SizeBytes - receiver.ReceivedBytes;

    private long AwaitedBytes() => _incoming
        .Where(other => node.Clock.MonotonicMs - other.HeardAtMs < SnapshotSender.GiveUpAfterMs)
        .Sum(static other => MissingBytes(other.Receiver));

    private void Begin(ISnapshotClient client, RaftId from, in SnapshotMessage offer, SnapshotReceiver receiver)
    {
        var incoming = new Incoming(offer.Group, from, offer.Transfer, offer.Term, offer.ChunkBytes, offer.Position, receiver);
        _incoming.Add(incoming);
        Continue(client, incoming, offer);
    }

    /// <summary>A begun transfer that still fits goes on while space is low: its end frees the older snapshot and the log.</summary>
    private bool StillFits(long missingBytes) => missingBytes <= space.FreeBytes / 2;

    private string? WhyNoSpace(Incoming? running) =>
        running is not null && StillFits(MissingBytes(running.Receiver)) ? null : space.Refusal;

    /// <summary>An encrypted part can't be continued. Opening it frees its space.</summary>
    private SnapshotReceiver? ReopenIfFitting(in SnapshotMessage offer)
    {
        if (space.IsOverQuota || !files.HasPart(offer.Group, offer.Position, offer.Sha256))
            return null;
        SnapshotReceiver receiver = files.Receive(offer.Group, offer.Position, offer.Bytes, offer.Sha256);
        if (receiver.ReceivedBytes > 0 && StillFits(MissingBytes(receiver) + AwaitedBytes()))
            return receiver;
        receiver.Dispose();
        return null;
    }

    private string? WhyRefuse(in SnapshotMessage offer, Incoming? running)
    {
        if (offer.Header!.ClusterGuid != node.Identity.ClusterGuid)
            return $"The snapshot is of the cluster {offer.Header.ClusterGuid}, not of this one.";
        if (offer.Header.Group != offer.Group || offer.Header.Meta.Position != offer.Position)
            return $"The snapshot is of group {offer.Header.Group} at {offer.Header.Meta.Position}, and was offered as another.";
        return running is not null && running.Term > offer.Term
            ? $"The leader of term {running.Term} sends a snapshot of this group."
            : null;
    }

    /// <summary>One file may wait behind an installation. If that hangs, further ones would fill the disk.</summary>
    private string? WhyWait(ISnapshotClient client, ulong deliveredIndex, in SnapshotMessage offer) =>
        offer.Position.Index > deliveredIndex && client.Status.ReadsSnapshotAt is { } index && index < deliveredIndex
            ? $"Node {node.Options.Name} still installs the snapshot behind entry {index}. If this lasts, its disk or its machine hangs."
            : null;

    /// <summary>The offered file, if this node already has it completely. A damaged one is received again and replaced.</summary>
    private StoredSnapshot? FindPresent(in SnapshotMessage offer)
    {
        try
        {
            return files.Find(offer.Group, offer.Position) is { } present && present.Sha256.SequenceEqual(offer.Sha256) ? present : null;
        }
        catch (InvalidSnapshotException damaged)
        {
            log.Trouble(offer.Group, node.Identity.RaftId, $"{damaged.Message} It is received anew.");
            return null;
        }
    }

    private void OnChunk(ISnapshotClient client, RaftId from, in SnapshotMessage chunk)
    {
        Incoming? incoming = Find(chunk.Group);
        if (incoming is null || incoming.From != from || incoming.Transfer != chunk.Transfer || incoming.Position != chunk.Position)
            return;
        if (chunk.Content.Length > incoming.ChunkBytes)
            throw new InvalidSnapshotException(
                $"A snapshot was announced in chunks of {incoming.ChunkBytes} bytes, and one at {chunk.Bytes} has {chunk.Content.Length}.");
        if (WhyNoSpace(incoming) is { } lowSpace)
        {
            Forget(chunk.Group);
            Answer(from, chunk, SnapshotMessageKind.Refused, 0, lowSpace);
            return;
        }

        incoming.Receiver.Append(chunk.Bytes, chunk.Content.Span);
        Continue(client, incoming, chunk);
    }

    private void Continue(ISnapshotClient client, Incoming incoming, in SnapshotMessage message)
    {
        incoming.HeardAtMs = node.Clock.MonotonicMs;

        // Sent also when the file is complete, so that the sender waits while it is checked.
        Answer(incoming.From, message, SnapshotMessageKind.Progress, incoming.Receiver.ReceivedBytes, "");
        if (incoming.Receiver.ReceivedBytes < incoming.Receiver.SizeBytes)
            return;
        StoredSnapshot arrived = incoming.Receiver.Complete();
        Forget(message.Group);
        Deliver(client, incoming.From, message, arrived);
    }

    private void Deliver(ISnapshotClient client, RaftId from, in SnapshotMessage message, StoredSnapshot arrived)
    {
        if (arrived.Header.ClusterGuid != node.Identity.ClusterGuid)
            throw new InvalidSnapshotException(
                $"The snapshot {arrived.Path} is of the cluster {arrived.Header.ClusterGuid}, not of this one.");
        client.OnSnapshotReceived(new ReceivedSnapshot(from, arrived));
        _delivered[message.Group] = (from, message.Transfer, message.Position.Index);
        Answer(from, message, SnapshotMessageKind.Done, arrived.SizeBytes, "");
    }

    private void Answer(RaftId to, in SnapshotMessage about, SnapshotMessageKind kind, long bytes, string reason) =>
        sender.TrySend(
            to,
            Lane.Control,
            FrameKind.Snapshot,
            new SnapshotMessage
            {
                Kind = kind,
                Group = about.Group,
                Position = about.Position,
                Transfer = about.Transfer,
                Bytes = bytes,
                Reason = reason
            });

    private Incoming? Find(GroupId group) => _incoming.Find(incoming => incoming.Group == group);

    private sealed record Incoming(
        GroupId Group, RaftId From, ulong Transfer, ulong Term, int ChunkBytes, LogPosition Position, SnapshotReceiver Receiver)
    {
        public long HeardAtMs { get; set; }
    }
}
