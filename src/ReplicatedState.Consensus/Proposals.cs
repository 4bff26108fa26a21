namespace ReplicatedState.Consensus;

// How a leader appends entries, and the two limits that bound memory: bytes not committed, and bytes not applied.
public sealed partial class RaftCore
{
    /// <summary>This leader's batches as (last index, bytes): those not committed, and those committed but not applied.</summary>
    private readonly Queue<(ulong LastIndex, long Bytes)> _uncommitted = new();
    private readonly Queue<(ulong LastIndex, long Bytes)> _unapplied = new();
    private long _uncommittedBytes;
    private long _unappliedBytes;

    /// <summary>Appends a batch to the log, if this node leads. Either the whole batch is appended or nothing.</summary>
    /// <remarks>
    /// The entry that is applied at the returned index tells the result. If it has the returned term, the proposal is committed; if it has
    /// another term, the proposal never will be. A loss of leadership tells nothing yet.
    /// A single <see cref="EntryKind.Version"/> or <see cref="EntryKind.Tick"/> is taken beyond the limits on bytes.
    /// </remarks>
    public ProposeResult Propose(ReadOnlySpan<ProposalData> batch)
    {
        long bytes = 0;
        foreach (ref readonly ProposalData proposal in batch)
            bytes += Entry.OverheadBytes + proposal.Payload.Length;
        if (RefusalOfBatch(bytes) is { } refusal && !PassesBacklog(batch, refusal.Reason))
            return refusal;
        ulong first = _log.Last.Index + 1;
        if (batch.IsEmpty)
            return new ProposeResult(ProposeOutcome.Accepted, first, _term, _leader, BusyReason.None);
        long timeMs = StampNext();
        foreach (ref readonly ProposalData proposal in batch)
            AppendOwn(proposal.Kind, proposal.Payload, timeMs);
        _uncommitted.Enqueue((_log.Last.Index, bytes));
        _uncommittedBytes += bytes;
        BroadcastAppend();
        SendRemainingEntries(); // a batch may need several messages, and the others mustn't wait for an answer to the first
        return new ProposeResult(ProposeOutcome.Accepted, first, _term, _leader, BusyReason.None);
    }

    /// <summary>How <see cref="Propose"/> would refuse commands of at least this size; null if it may take them.</summary>
    /// <remarks>A caller that asks first needn't build a batch in vain.</remarks>
    public ProposeResult? RefusalOfBatch(long bytes)
    {
        if (_halted || _role != RaftRole.Leader)
            return new ProposeResult(ProposeOutcome.NotLeader, 0, 0, _halted ? RaftId.None : _leader, BusyReason.None);
        BusyReason busy = BusyReasonFor(bytes);
        return busy == BusyReason.None ? null : new ProposeResult(ProposeOutcome.Busy, 0, 0, _leader, busy);
    }

    /// <summary>These entries are small and rare. Under a lasting overload, the retries of commands would leave them no room.</summary>
    private static bool PassesBacklog(ReadOnlySpan<ProposalData> batch, BusyReason reason) =>
        reason is BusyReason.UncommittedBytes or BusyReason.UnappliedBytes && batch is [{ Kind: EntryKind.Version or EntryKind.Tick }];

    private BusyReason BusyReasonFor(long bytes)
    {
        if (!_transferTarget.IsNone)
            return BusyReason.LeadershipTransfer;
        // A batch that exceeds the limit by itself is accepted when nothing else is uncommitted. Otherwise it never would be.
        if (_uncommittedBytes > 0 && _uncommittedBytes + bytes > _config.UncommittedBytesMax)
            return BusyReason.UncommittedBytes;
        return _unappliedBytes > _config.UnappliedBytesMax ? BusyReason.UnappliedBytes : BusyReason.None;
    }

    /// <summary>Appends one entry of the current term.</summary>
    private void AppendOwn(EntryKind kind, Payload payload, long? timeMs = null)
    {
        var entry = new Entry(_log.Last.Index + 1, _term, kind, timeMs ?? StampNext(), payload);
        AppendEntry(entry);
    }

    private long StampNext() => _logClock.Stamp(_log.LastLogTimeMs, Clock, Members.Voters, _progress);

    private void ReleaseUncommitted()
    {
        while (_uncommitted.TryPeek(out (ulong LastIndex, long Bytes) batch) && batch.LastIndex <= _commit)
        {
            _uncommitted.Dequeue();
            _uncommittedBytes -= batch.Bytes;
            _unapplied.Enqueue(batch);
            _unappliedBytes += batch.Bytes;
        }
    }

    private void ReleaseUnapplied()
    {
        while (_unapplied.TryPeek(out (ulong LastIndex, long Bytes) batch) && batch.LastIndex <= _applied)
        {
            _unapplied.Dequeue();
            _unappliedBytes -= batch.Bytes;
        }
    }

    private void ForgetUncommitted()
    {
        _uncommitted.Clear();
        _uncommittedBytes = 0;
    }
}
