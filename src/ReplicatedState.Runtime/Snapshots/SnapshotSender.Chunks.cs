using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Snapshots;

// One running transfer: its offers, its chunks and their acknowledgements.
internal sealed partial class SnapshotSender
{
    private void Pump(OutgoingTransfer transfer, long nowMs)
    {
        if (transfer.Client.Status is not { Role: RaftRole.Leader } group || group.Term != transfer.Term)
        {
            // The new leader sends what is needed; two senders would only interrupt each other.
            End(transfer, arrived: false);
            return;
        }

        if (transfer.HasArrived && peers.Find(transfer.To) is { IsConnected: true })
            transfer.ProgressAtMs = nowMs;
        if (nowMs - transfer.ProgressAtMs >= GiveUpAfterMs)
        {
            log.GivenUp(transfer, GiveUpAfterMs);
            End(transfer, arrived: false);
        }
        else if (nowMs >= transfer.ReofferAtMs)
        {
            Offer(transfer, nowMs);
        }
        else if (transfer.IsAccepted)
        {
            try
            {
                SendChunks(transfer, nowMs);
            }
            catch (InvalidSnapshotException damaged)
            {
                // An encrypted file is checked while it is read. The next offer checks all of it, and has it written again.
                OnDamaged(transfer.Client.Id, transfer.To, damaged, nowMs);
                End(transfer, arrived: false);
            }
        }
    }

    private void OnProgress(OutgoingTransfer transfer, long bytes, long nowMs)
    {
        if (bytes > transfer.Snapshot.SizeBytes)
            return;
        bool isFirst = !transfer.WasAnswered;
        transfer.OnAnswer(nowMs);

        // An offer waits behind the chunks before it. While those arrive, the link is only slow, and none of them has to be sent again.
        bool areChunksArriving = bytes > transfer.Acknowledged && bytes < transfer.Sent;
        if (!transfer.IsAccepted && !areChunksArriving)
        {
            // This is the answer to an offer. It says where to continue, which may be before what was sent already.
            transfer.IsAccepted = true;
            if (isFirst || bytes != transfer.Acknowledged)
                transfer.ProgressAtMs = nowMs; // offers may pass where chunks don't
            transfer.Acknowledged = transfer.Sent = bytes;
        }
        else if (bytes > transfer.Acknowledged)
        {
            transfer.ProgressAtMs = nowMs;
            transfer.Acknowledged = bytes;
            transfer.Sent = Math.Max(transfer.Sent, bytes);
            log.Progress(transfer, nowMs);
        }
    }

    private void Offer(OutgoingTransfer transfer, long nowMs)
    {
        transfer.IsAccepted = false;
        transfer.OfferedAtMs = nowMs;
        sender.TrySend(transfer.To, Lane.Snapshot, FrameKind.Snapshot, new SnapshotMessage
        {
            Kind = SnapshotMessageKind.Offer,
            Group = transfer.Client.Id,
            Position = transfer.Position,
            Transfer = transfer.Number,
            Term = transfer.Term,
            Bytes = transfer.Snapshot.SizeBytes,
            ChunkBytes = _chunkBytes,
            Sha256 = transfer.Snapshot.Sha256,
            Header = transfer.Snapshot.Header,
        });
    }

    private void SendChunks(OutgoingTransfer transfer, long nowMs)
    {
        if (_chunk.Length == 0)
            _chunk = new byte[_chunkBytes];
        while (transfer.Sent < transfer.Snapshot.SizeBytes && transfer.Sent - transfer.Acknowledged < (long)WindowChunks * _chunkBytes)
        {
            int length = (int)Math.Min(_chunkBytes, transfer.Snapshot.SizeBytes - transfer.Sent);
            if (!_rate.TryTake(length, nowMs))
            {
                // The transfer waits for the rate limit, not for the follower.
                if (transfer.Sent == transfer.Acknowledged)
                    transfer.ProgressAtMs = nowMs;
                return;
            }

            int read = transfer.File.Read(transfer.Sent, _chunk.AsSpan(0, length));
            Invariant.Holds(read == length, "a finished snapshot file doesn't get shorter");
            var message = new SnapshotMessage
            {
                Kind = SnapshotMessageKind.Chunk,
                Group = transfer.Client.Id,
                Position = transfer.Position,
                Transfer = transfer.Number,
                Bytes = transfer.Sent,
                Content = _chunk.AsMemory(0, length),
            };
            if (!sender.TrySend(transfer.To, Lane.Snapshot, FrameKind.Snapshot, message))
                return;
            (transfer.Sent, transfer.SentAtMs) = (transfer.Sent + length, nowMs);
        }
    }
}
