using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Space;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Snapshots;

/// <summary>
/// The actor that reads and writes snapshot files, so that no other thread waits for them. It saves captured states and handles transfers
/// in both directions.
/// </summary>
/// <remarks>
/// A transfer is an offer, an answer that says how much has arrived already, and chunks, of which a few are under way at once. Lost
/// messages are detected by a timeout: the sender repeats the offer, and the answer says where to continue.
/// </remarks>
internal sealed class SnapshotWorker : IActor
{
    /// <summary>The limit of waiting messages from outside. Further ones are dropped, and their sender repeats them.</summary>
    private const int MailMax = 256;

    private readonly NodeContext _node;
    private readonly SnapshotStore _files;
    private readonly DistrustFiles _distrust;
    private readonly DiskSpace _space;
    private readonly Mailbox<SnapshotMail> _mailbox = new(MailMax);
    private readonly SnapshotSender _sender;
    private readonly SnapshotReception _reception;
    private IWakeHandle? _wake;

    public SnapshotWorker(
        NodeContext node,
        SnapshotStore files,
        DistrustFiles distrust,
        PeerRegistry peers,
        PeerSender sender,
        DiskSpace space,
        ISnapshotClients clients,
        TransferLog log)
    {
        _node = node;
        _files = files;
        _distrust = distrust;
        _space = space;
        _sender = new SnapshotSender(node, files, peers, sender, log);
        _reception = new SnapshotReception(node, files, sender, space, clients, log);
    }

    /// <inheritdoc/>
    public string Name => "snapshots";

    /// <summary>Starts the actor.</summary>
    public void Start(IScheduler scheduler)
    {
        _wake = scheduler.Add(this);
        _wake.Wake();
    }

    /// <summary>Writes a captured state and takes ownership of the buffer. The shard gets mail when the file is durable.</summary>
    /// <param name="client">The group's replica.</param>
    /// <param name="header">The file's header.</param>
    /// <param name="buffer">The state.</param>
    /// <param name="hash">
    /// The hash that the state must have when it is read back, before anything is written; null if it isn't read back.
    /// </param>
    public void Save(ISnapshotClient client, SnapshotHeader header, SnapshotBuffer buffer, UInt128? hash) =>
        Post(new SnapshotMail { Kind = SnapshotMailKind.Save, Client = client, Header = header, Buffer = buffer, Hash = hash });

    /// <summary>Sends a snapshot to a follower. The shard gets mail when the transfer has ended.</summary>
    /// <param name="client">The group's replica.</param>
    /// <param name="to">The follower.</param>
    /// <param name="snapshot">The newest snapshot.</param>
    /// <param name="atLeast">A running transfer goes on if its snapshot reaches this index; null if only the newest will do.</param>
    public void Send(ISnapshotClient client, RaftId to, SnapshotMeta snapshot, ulong? atLeast = null) => Post(new SnapshotMail
    {
        Kind = SnapshotMailKind.Send,
        Client = client,
        Node = to,
        Position = snapshot.Position,
        AtLeast = atLeast ?? snapshot.Index,
    });

    /// <summary>Removes the files of snapshots below a position.</summary>
    public void DeleteOlder(GroupId group, LogPosition than) =>
        Post(new SnapshotMail { Kind = SnapshotMailKind.DeleteOlder, Group = group, Position = than });

    /// <summary>Ends a retired group's transfers in both directions. Its last status would keep them running.</summary>
    public void EndGroup(GroupId group) => Post(new SnapshotMail { Kind = SnapshotMailKind.EndGroup, Group = group });

    /// <summary>Writes the record of a quarantine. The shard gets mail when it is durable.</summary>
    public void Keep(ISnapshotClient client, QuarantineRecord quarantine) =>
        Post(new SnapshotMail { Kind = SnapshotMailKind.Keep, Client = client, Quarantine = quarantine });

    /// <summary>Deletes the record of a quarantine. The shard gets mail when that is durable.</summary>
    public void Release(ISnapshotClient client, QuarantineRecord quarantine) =>
        Post(new SnapshotMail { Kind = SnapshotMailKind.Release, Client = client, Quarantine = quarantine });

    /// <summary>Takes a message of a transfer, or drops it if too many wait. Any thread.</summary>
    public void OnMessage(RaftId from, in SnapshotMessage message)
    {
        if (_mailbox.TryPost(new SnapshotMail { Kind = SnapshotMailKind.Message, Node = from, Message = message }))
            _wake?.Wake();
    }

    /// <summary>Closes all files.</summary>
    public void Close()
    {
        _sender.Close();
        _reception.Close();
    }

    /// <inheritdoc/>
    public bool RunOnce()
    {
        if (_node.IsStopped)
            return false;
        try
        {
            ReadOnlySpan<SnapshotMail> mails = _mailbox.Drain();
            bool worked = !mails.IsEmpty;
            foreach (ref readonly SnapshotMail mail in mails)
            {
                Handle(mail);

                // Each mail may write a large file, and the node's close waits for this turn.
                if (_node.IsStopped)
                    return false;
            }

            long now = _node.Clock.MonotonicMs;
            _sender.Pump(now);
            if (_sender.IsBusy)
                _wake!.WakeAt(now + SnapshotSender.PumpIntervalMs);
            return worked;
        }
        catch (Exception failure)
        {
            _node.Fail(
                $"A snapshot or the record of a quarantine could not be read or written: {failure.Message}", failure);
            return false;
        }
    }

    private void Handle(in SnapshotMail mail)
    {
        switch (mail.Kind)
        {
            case SnapshotMailKind.Save:
                using (_node.Heap?.BeginCopy(mail.Buffer!.Length))
                    Write(mail.Client!, mail.Header!, mail.Buffer!, mail.Hash);
                break;
            case SnapshotMailKind.Send:
                _sender.Begin(mail.Client!, mail.Node, mail.Position, mail.AtLeast);
                break;
            case SnapshotMailKind.DeleteOlder:
                _reception.ForgetOlder(mail.Group, mail.Position);
                _files.DeleteOlder(mail.Group, mail.Position);
                break;
            case SnapshotMailKind.EndGroup:
                _sender.Forget(mail.Group);
                _reception.Forget(mail.Group);
                _files.DeleteParts(mail.Group);
                break;
            case SnapshotMailKind.Keep:
                _distrust.Keep(mail.Quarantine!);
                mail.Client!.OnQuarantineKept(mail.Quarantine!);
                break;
            case SnapshotMailKind.Release:
                _distrust.Release(mail.Quarantine!.Group);
                mail.Client!.OnQuarantineReleased(mail.Quarantine);
                break;
            default:
                if (mail.Message.Kind is SnapshotMessageKind.Offer or SnapshotMessageKind.Chunk)
                    _reception.OnMessage(mail.Node, mail.Message);
                else
                    _sender.OnMessage(mail.Node, mail.Message);
                mail.Message.ContentOwner?.Dispose();
                break;
        }
    }

    private void Write(ISnapshotClient client, SnapshotHeader header, SnapshotBuffer buffer, UInt128? hash)
    {
        using (buffer)
        {
            if (hash is { } expected && SnapshotReadBack.FindFlaw(client.Machines!, buffer.AsSequence(), expected, _node.Heap) is { } flaw)
            {
                client.OnSnapshotFlawed(header.Meta.Index, flaw);
                return;
            }

            _files.DeleteSetAside(header.Group);

            // This comes after the read-back: a lack of space must not hide a flaw, which forces the next read-back.
            if (TrySave(header, buffer) is { } saved)
                client.OnSnapshotSaved(saved);
            else
                client.OnSnapshotUnfitting(header.Meta.Index);
        }
    }

    /// <summary>Null if the file doesn't fit, or exceeds a quota. Only a node that knows of the quota takes no writes meanwhile.</summary>
    private StoredSnapshot? TrySave(SnapshotHeader header, SnapshotBuffer buffer)
    {
        try
        {
            // A failed write would stop the node. A tenth of the space is left for the log, which grows meanwhile.
            if (_space.LowBytes > 0 && buffer.Length > _files.FreeBytes() / 10 * 9)
                return null;
            using SnapshotWriter writer = _files.Create(header);
            buffer.CopyTo(writer);
            return writer.Complete();
        }
        catch (StorageFailedException refusal) when (refusal.IsOutOfSpace && _space.IsOverQuota)
        {
            return null;
        }
    }

    private void Post(in SnapshotMail mail)
    {
        _mailbox.Post(mail);
        _wake?.Wake();
    }
}
