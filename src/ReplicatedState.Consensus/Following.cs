namespace ReplicatedState.Consensus;

// The follower's half of Raft 5.3: append entries that follow a known entry; otherwise reject them, and name where the logs may agree.
// Keeps I2 (log matching), I13 (no acknowledgement above the durable index) and I20 (no truncation of committed entries).
public sealed partial class RaftCore
{
    private (ulong Term, ulong Index) _lastAcknowledged;

    private void OnAppend(in Message m)
    {
        if (m.Log.Index < _commit)
        {
            // The Append starts below the commit index. Entries beyond it come again once this follower has refused a later Append.
            Acknowledge(m.From, _commit, m.SentAtMs);
            return;
        }

        if (!_log.Holds(m.Log))
        {
            RefuseAppend(m);
            return;
        }

        ulong verified = AppendMissing(m);
        CommitThrough(Math.Min(m.Commit, verified));
        Acknowledge(m.From, verified, m.SentAtMs);
    }

    /// <summary>
    /// Appends the entries that the log lacks. Truncates only at a conflict: a late, short Append must not remove entries that came after
    /// it.
    /// </summary>
    /// <returns>The last index up to which this message proves the log equal to the leader's.</returns>
    private ulong AppendMissing(in Message m)
    {
        ReadOnlySpan<Entry> entries = m.Entries.Span;
        int known = 0;
        while (known < entries.Length && _log.Holds(entries[known].Position))
            known++;
        for (int i = known; i < entries.Length; i++)
        {
            if (i == known && entries[i].Index <= _log.Last.Index)
                TruncateFrom(entries[i].Index);
            AppendEntry(entries[i]);
        }

        return m.Log.Index + (ulong)entries.Length;
    }

    private void TruncateFrom(ulong index)
    {
        Invariant.Holds(index > _commit, "committed entries are never truncated");
        _log.TruncateFrom(index);
        LimitDurable(index);
        Trace(TransitionKind.LogTruncated, default, _log.Last);
        if (_configurations.TruncateFrom(index))
            OnConfigurationChanged();
    }

    private void AppendEntry(in Entry entry)
    {
        _log.Append(entry);
        if (entry.Kind != EntryKind.Config)
            return;
        _configurations.Append(entry.Index, ConfigurationCodec.Decode(entry.Payload.Span));
        OnConfigurationChanged();
    }

    /// <summary>
    /// Rejects an Append, and names the last position where the logs may agree. Entries above it whose term is later than the refused one
    /// can't be in the leader's log (Raft 5.3, end).
    /// </summary>
    private void RefuseAppend(in Message m)
    {
        LogPosition hint = FindAgreement(Math.Min(m.Log.Index, _log.Last.Index), m.Log.Term);
        Send(new Message
        {
            Kind = MessageKind.AppendResponse,
            To = m.From,
            Reject = true,
            Log = new LogPosition(m.Log.Index, 0),
            Hint = hint,
            SentAtMs = m.SentAtMs,
            WallClockMs = Clock.WallMs,
            PromiseMs = _config.LeasePromiseMs,
        });
    }

    /// <summary>The last position at or below <paramref name="index"/> whose term is not above <paramref name="term"/>.</summary>
    private LogPosition FindAgreement(ulong index, ulong term)
    {
        for (; index > 0; index--)
        {
            if (!_log.TryTermAt(index, out ulong here))
                return new LogPosition(index, 0); // compacted: only the index is known
            if (here <= term)
                return new LogPosition(index, here);
        }

        return default;
    }

    private void OnHeartbeat(in Message m)
    {
        if (!HoldsAcknowledgedEntries(m))
        {
            ReplyWithoutLog(m);
            return;
        }

        // The leader caps the commit index at what this node has acknowledged.
        Invariant.Holds(m.Commit <= _log.Last.Index, "a leader commits on a follower only what that follower has acknowledged");
        CommitThrough(m.Commit);
        _betterVoters = m.Priority;
        Send(new Message
        {
            Kind = MessageKind.HeartbeatResponse,
            To = m.From,
            ReadRound = m.ReadRound,
            SentAtMs = m.SentAtMs,
            WallClockMs = Clock.WallMs,
            PromiseMs = _config.LeasePromiseMs,
            Priority = WaivesPriority ? 0 : _config.Priority,
        });
    }

    /// <summary>
    /// Acknowledges the entries up to an index. The answer to an Append also echoes when the leader sent it, and carries this node's
    /// promise.
    /// </summary>
    private void Acknowledge(RaftId leader, ulong index, long sentAtMs = 0)
    {
        // The leader asks again after each heartbeat. The first answer still waits for the disk.
        if (IsDiskBehind && index > _durable.Index && _lastAcknowledged == (_term, index))
            return;
        _lastAcknowledged = (_term, index);
        Send(new Message
        {
            Kind = MessageKind.AppendResponse,
            To = leader,
            Log = new LogPosition(index, 0),
            SentAtMs = sentAtMs,
            WallClockMs = Clock.WallMs,
            PromiseMs = sentAtMs == 0 ? 0 : _config.LeasePromiseMs,
        });
    }

    private void CommitThrough(ulong index)
    {
        if (index <= _commit)
            return;
        Invariant.Holds(index <= _log.Last.Index, "the commit index lies within the log");
        _commit = index;
        Trace(TransitionKind.Committed, default, new LogPosition(index, _log.TermAt(index)));
    }
}
