using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Snapshots;

/// <summary>The sending side of transfers. Owned by the snapshot worker.</summary>
/// <remarks>
/// A follower gets one large and one small snapshot at a time. A node sends a few at once, and no faster than configured, because
/// the service that runs beside the transfers comes first. Chunks travel on a lane of their own, so heartbeats never wait for them.
/// </remarks>
internal sealed partial class SnapshotSender(NodeContext node, SnapshotStore files, PeerRegistry peers, PeerSender sender, TransferLog log)
{
    /// <summary>How often the transfers are checked while no message arrives.</summary>
    public const int PumpIntervalMs = 50;

    /// <summary>A transfer ends after this time without progress.</summary>
    public const int GiveUpAfterMs = 30_000;

    private const int WindowChunks = 8;
    private const int PauseAfterRefusalMs = 5000;
    private readonly int _chunkBytes = Math.Min(node.Options.Transport.SnapshotChunkBytes, node.Options.Transport.MaxMessageSize / 2);
    private readonly TransferRate _rate = new(node.Options.Transport.SnapshotBytesPerSecond);
    private readonly List<Request> _waiting = [];
    private readonly List<OutgoingTransfer> _transfers = [];
    private readonly Dictionary<(GroupId Group, RaftId To), Refusal> _refusals = [];
    private ulong _number = node.BootId;
    private byte[] _chunk = [];
    private long _pumpedAtMs;

    /// <summary>True while a transfer is under way or waiting.</summary>
    public bool IsBusy => _transfers.Count > 0 || _waiting.Count > 0;

    /// <summary>
    /// Sends a group's snapshot to a follower when its turn comes. It replaces an older snapshot of the group that is being sent to that
    /// follower, unless that one reaches <paramref name="atLeast"/>.
    /// </summary>
    public void Begin(ISnapshotClient client, RaftId to, LogPosition position, ulong atLeast)
    {
        if (Find(client.Id, to) is { } running)
        {
            if (running.Position.Index >= atLeast && running.Term == client.Status.Term)
                return;
            Remove(running);
        }

        _waiting.RemoveAll(waiting => waiting.Client.Id == client.Id && waiting.To == to);
        try
        {
            _waiting.Add(new Request(client, to, position, files.SizeOf(client.Id, position)));
        }
        catch (StorageFailedException shortage) when (shortage.IsOutOfDescriptors)
        {
            Postpone(client, to, shortage.Message);
        }
    }

    /// <summary>Handles a follower's answer.</summary>
    public void OnMessage(RaftId from, in SnapshotMessage message)
    {
        if (Find(message.Group, from) is not { } transfer || transfer.Number != message.Transfer)
            return;
        long now = node.Clock.MonotonicMs;
        switch (message.Kind)
        {
            case SnapshotMessageKind.Progress:
                OnProgress(transfer, message.Bytes, now);
                break;
            case SnapshotMessageKind.Done:
                _refusals.Remove((message.Group, from));

                // A follower that had the file already may still be reading an older one. Then it drops this one, and gets another offer.
                if (!transfer.WasAnswered && HasQuorumWithout(transfer))
                    _refusals[(message.Group, from)] = new Refusal("", now + transfer.RestMs);
                End(transfer, arrived: true);
                break;
            case SnapshotMessageKind.Refused:
                OnRefused(transfer, message.Reason, now);
                break;
        }
    }

    /// <summary>
    /// Starts transfers whose turn has come, sends what the windows and the rate allow, repeats offers that got no answer, and ends
    /// transfers without progress.
    /// </summary>
    public void Pump(long nowMs)
    {
        // The worker may have written or checked a large file meanwhile. That time doesn't count against the followers.
        long awayMs = Math.Max(0, nowMs - _pumpedAtMs - PumpIntervalMs);
        _pumpedAtMs = nowMs;
        foreach (OutgoingTransfer transfer in _transfers)
            transfer.ProgressAtMs = Math.Min(nowMs, transfer.ProgressAtMs + awayMs);
        _rate.BytesPerSecond = node.Options.Transport.SnapshotBytesPerSecond;
        _transfers.Sort(static (a, b) => b.SentAtMs.CompareTo(a.SentAtMs)); // the last is pumped first
        PumpAll(toVoters: true, nowMs); // they get the rate first
        PumpAll(toVoters: false, nowMs);
        for (int i = 0; i < _waiting.Count; i++)
        {
            if (!IsTurnOf(_waiting[i], nowMs))
                continue;
            Request next = _waiting[i];
            _waiting.RemoveAt(i--);
            try
            {
                Start(next);
            }
            catch (StorageFailedException shortage) when (shortage.IsOutOfDescriptors)
            {
                Postpone(next.Client, next.To, shortage.Message);
            }
        }
    }

    /// <summary>Drops the running and the waiting transfers of a group that has ended.</summary>
    public void Forget(GroupId group)
    {
        _waiting.RemoveAll(waiting => waiting.Client.Id == group);
        _transfers.FindAll(transfer => transfer.Client.Id == group).ForEach(Remove);
    }

    /// <summary>Closes all files.</summary>
    public void Close()
    {
        foreach (OutgoingTransfer transfer in _transfers)
            transfer.Dispose();
        _transfers.Clear();
        _waiting.Clear();
    }

    private void PumpAll(bool toVoters, long nowMs)
    {
        for (int i = _transfers.Count - 1; i >= 0; i--)
        {
            if (IsVoter(_transfers[i].Client, _transfers[i].To) == toVoters)
                Pump(_transfers[i], nowMs);
        }
    }

    private bool IsTurnOf(Request request, long nowMs)
    {
        if (_refusals.TryGetValue((request.Client.Id, request.To), out Refusal refused) && nowMs < refused.UntilMs)
            return false;

        int before = 0;
        foreach (OutgoingTransfer other in _transfers)
        {
            if (IsSmall(other.Snapshot.SizeBytes) != IsSmall(request.SizeBytes))
                continue;
            if (other.To == request.To)
                return false;

            // The follower checks the file, which has no time limit and takes nothing from this node.
            if (other.HasArrived)
                continue;

            // The majority may need a voter, so it doesn't wait for slow learners.
            if (IsVoter(other.Client, other.To) || !IsVoter(request.Client, request.To))
                before++;
        }

        return before < node.Options.Transport.SnapshotTransfersMax;
    }

    /// <summary>Files that fit into one window take turns among themselves. A large one could hold up their groups for minutes.</summary>
    private bool IsSmall(long fileBytes) => fileBytes <= (long)WindowChunks * _chunkBytes;

    private static bool IsVoter(ISnapshotClient client, RaftId member) => client.Status.Configuration.IsVoter(member);

    private bool HasQuorumWithout(OutgoingTransfer transfer) => transfer.Client.Status.Configuration.HasQuorum(
        voter => voter != transfer.To && (voter == node.Identity.RaftId || peers.Find(voter) is { IsConnected: true }));

    private void Start(Request request)
    {
        long beganMs = node.Clock.MonotonicMs;
        GroupStatus group = request.Client.Status;

        // A member that has died in the queue would hold its turn until the transfer is given up, once for each group.
        bool isWanted = group.Role == RaftRole.Leader && peers.Find(request.To) is { IsConnected: true };
        if (!isWanted || FindWhole(request, beganMs) is not { } snapshot)
        {
            // Only the shard knows whether a newer snapshot has replaced this one. The core will ask again in any case.
            if (isWanted)
                request.Client.OnSnapshotLost(request.Position.Index);
            request.Client.OnSnapshotSent(request.To, arrived: false);
            return;
        }

        long nowMs = node.Clock.MonotonicMs; // checking a large file takes long
        var transfer = new OutgoingTransfer(++_number, group.Term, request.Client, request.To, snapshot, files.OpenFile(snapshot))
        {
            CheckMs = nowMs - beganMs,
            ProgressAtMs = nowMs,
            LoggedAtMs = nowMs,
        };
        _transfers.Add(transfer);
        Offer(transfer, nowMs);
    }

    /// <summary>
    /// The file, if it exists and is undamaged. A damaged file is read again only after the pause that follows a refused offer.
    /// </summary>
    private StoredSnapshot? FindWhole(Request request, long nowMs)
    {
        // A follower without space may refuse the large files of many groups for days. Reading each one again would occupy the worker.
        if (_refusals.GetValueOrDefault((request.Client.Id, request.To)).Unsent is { } unsent
            && unsent.Header.Meta.Position == request.Position
            && unsent.SizeBytes == files.SizeOf(request.Client.Id, request.Position))
        {
            return unsent;
        }

        try
        {
            return files.Find(request.Client.Id, request.Position);
        }
        catch (InvalidSnapshotException damaged)
        {
            OnDamaged(request.Client.Id, request.To, damaged, nowMs);
            return null;
        }
    }

    private void OnDamaged(GroupId group, RaftId to, InvalidSnapshotException damaged, long nowMs)
    {
        log.Trouble(group, to, damaged.Message);
        _refusals[(group, to)] = new Refusal(damaged.Message, nowMs + PauseAfterRefusalMs);
    }

    /// <summary>A file that can't be opened for the moment is no reason to stop a leader. The core asks again.</summary>
    private void Postpone(ISnapshotClient client, RaftId to, string reason)
    {
        Refusal last = _refusals.GetValueOrDefault((client.Id, to));
        if (last.Reason != reason)
            log.Trouble(client.Id, to, reason);
        long untilMs = Math.Max(last.UntilMs, node.Clock.MonotonicMs + PauseAfterRefusalMs);
        _refusals[(client.Id, to)] = last with { Reason = reason, UntilMs = untilMs };
        client.OnSnapshotSent(to, arrived: false);
    }

    private void OnRefused(OutgoingTransfer transfer, string reason, long nowMs)
    {
        (GroupId, RaftId) key = (transfer.Client.Id, transfer.To);
        if (_refusals.GetValueOrDefault(key).Reason != reason)
            log.Trouble(transfer.Client.Id, transfer.To, $"the receiver refuses it: {reason}");

        // A receiver checks what it gets. So if it refuses the file later than at the offer, the damage may be here.
        _refusals[key] = transfer.WasAnswered
            ? new Refusal(reason, nowMs + Math.Max(PauseAfterRefusalMs, transfer.RestMs))
            : new Refusal(reason, nowMs + PauseAfterRefusalMs, transfer.Snapshot);
        End(transfer, arrived: false);
    }

    private void End(OutgoingTransfer transfer, bool arrived)
    {
        Remove(transfer);
        transfer.Client.OnSnapshotSent(transfer.To, arrived);
    }

    private void Remove(OutgoingTransfer transfer)
    {
        _transfers.Remove(transfer);
        transfer.Dispose();
    }

    private OutgoingTransfer? Find(GroupId group, RaftId to) =>
        _transfers.Find(transfer => transfer.Client.Id == group && transfer.To == to);

    /// <summary>A transfer that waits for its turn.</summary>
    private sealed record Request(ISnapshotClient Client, RaftId To, LogPosition Position, long SizeBytes);

    /// <summary>The pause before the next offer. <paramref name="Unsent"/> is a checked file of which only the offer was refused.</summary>
    private readonly record struct Refusal(string Reason, long UntilMs, StoredSnapshot? Unsent = null);
}
