namespace ReplicatedState.Consensus;

// The leader's half of Raft 5.3 and 5.4.2: send entries to each member, find where the logs agree, commit what is durable on a quorum.
// Keeps I5 (a committed entry is durable on a quorum), I8 (only entries of the current term are committed by counting) and I14 (no match
// index above what the member has durably).
public sealed partial class RaftCore
{
    /// <summary>The end of the log at the last measurement of who keeps up, and the ticks since.</summary>
    private (ulong Index, int Ticks) _keepUp;

    /// <summary>Reports that messages to a node can't be delivered at the moment.</summary>
    public void ReportUnreachable(RaftId node)
    {
        // Unacknowledged entries are probably lost, so the leader probes again.
        if (_role == RaftRole.Leader && _progress.Find(node) is { State: ProgressState.Replicate } peer)
            peer.BecomeProbe();
    }

    /// <summary>
    /// Limits the bytes of a member's unacknowledged entries, and of each Append to it, further than <see cref="CoreConfig"/> does: for
    /// groups that share a connection. One entry always fits.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The limit isn't positive.</exception>
    public void LimitInflight(RaftId node, long bytes)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(bytes);
        _progress.Find(node)?.Inflight.ShareBytes = bytes;
    }

    /// <summary>Reports that entries are in memory for which <see cref="ILogReader.Prefetch"/> returned false.</summary>
    public void OnEntriesFetched() => SendRemainingEntries();

    /// <summary>Sends each member the entries that it hasn't been sent, as far as its window allows.</summary>
    private void SendRemainingEntries()
    {
        for (int i = 0; _role == RaftRole.Leader && i < _progress.Count; i++)
        {
            while (_progress[i].Id != _config.Self && SendAppend(_progress[i], evenIfEmpty: false))
            {
            }
        }
    }

    private void StartReplication()
    {
        TrackMembers();
        for (int i = 0; i < _progress.Count; i++)
        {
            Progress peer = _progress[i];
            ClockReading reported = peer.ReportedClock;
            bool isSelf = peer.Id == _config.Self;
            peer.Reset(_log.Last.Index + 1, isSelf ? _durable.Index : 0);
            peer.ReportedClock = reported; // from its vote, or from an earlier term until it answers
            if (isSelf)
                peer.BecomeReplicate();
        }

        StartReads();
        _healthyChecksNeeded = HealthyChecksMin;
        _keepUp = (ulong.MaxValue, 0);
        _logClock.Start(Clock);
    }

    private void MeasureKeepingUp()
    {
        if (_config.KeepUpTicks == 0 || ++_keepUp.Ticks < _config.KeepUpTicks)
            return;
        for (int i = 0; i < _progress.Count; i++)
            _progress[i].KeepsUp = _progress[i].CountedMatch >= _keepUp.Index;
        _keepUp = (_log.Last.Index, 0);
    }

    private void BroadcastAppend()
    {
        for (int i = 0; i < _progress.Count; i++)
        {
            if (_progress[i].Id != _config.Self)
                SendAppend(_progress[i], evenIfEmpty: true);
        }
    }

    /// <summary>
    /// Sends the next entries to a member, or a snapshot where the log no longer holds them. Returns false where there was nothing to send
    /// or the member is paused.
    /// </summary>
    private bool SendAppend(Progress peer, bool evenIfEmpty)
    {
        if (peer.IsPaused)
            return false;

        // A learner that alone had this term's entries could block every election: it refuses its vote to a voter that holds its
        // uncommitted promotion from an earlier term, and it doesn't campaign itself.
        if (!Members.IsVoter(peer.Id) && !HasCommittedInTerm)
            return false;
        ulong previous = peer.Next - 1;
        if (!_log.TryTermAt(previous, out ulong previousTerm))
            return SendSnapshot(peer);

        ReadOnlyMemory<Entry> entries = default;
        long bytes = 0;
        // An empty Append may leave even when the window is full, so that a member that lost all unacknowledged Appends can report it.
        // A repeated probe asks the same of its entries, because copies of them would fill a slow link.
        if (peer.ProbedThrough > 0)
        {
            (previous, previousTerm) = (peer.ProbedThrough, _log.TermAt(peer.ProbedThrough));
        }
        else if ((peer.State != ProgressState.Replicate || !peer.Inflight.IsFull) && peer.Next <= _log.Last.Index)
        {
            if (!_log.Prefetch(peer.Next))
                return false;
            int wanted = (int)Math.Min((ulong)AppendEntriesMax, _log.Last.Index - previous);
            Memory<Entry> room = _out.RentEntries(wanted);
            int read = _log.Read(peer.Next, room.Span, Math.Min(_config.AppendBytesMax, peer.Inflight.ShareBytes));
            entries = room[..read];
            foreach (ref readonly Entry entry in entries.Span)
                bytes += entry.SizeBytes;
        }

        if (entries.IsEmpty && !evenIfEmpty)
            return false;
        Send(new Message
        {
            Kind = MessageKind.Append,
            To = peer.Id,
            Log = new LogPosition(previous, previousTerm),
            Entries = entries,
            Commit = _commit,
            SentAtMs = LeasesOn || peer.ProbedThrough > 0 ? Clock.MonotonicMs : 0,
        });
        peer.Sent(entries.Length, bytes, _commit, Clock.MonotonicMs);
        return true;
    }

    private void BroadcastHeartbeat()
    {
        for (int i = 0; i < _progress.Count; i++)
        {
            Progress peer = _progress[i];
            if (peer.Id == _config.Self)
                continue;
            ulong commit = Math.Min(peer.Match, _commit);
            Send(new Message
            {
                Kind = MessageKind.Heartbeat,
                To = peer.Id,
                Commit = commit,
                Hint = commit < _commit ? new LogPosition(_commit, 0) : default,
                ReadRound = _readRound,
                SentAtMs = Clock.MonotonicMs,
                Priority = BetterVotersThan(peer),
                Match = peer.Match,
            });
            peer.HeartbeatSent(commit);
        }
    }

    private void OnAppendResponse(in Message m)
    {
        if (_role != RaftRole.Leader || _progress.Find(m.From) is not { HasLostEntries: false } peer)
            return;
        peer.RecentlyActive = true;
        NoteClock(peer, m);
        NotePromise(peer, m);
        if (m.Reject)
        {
            ulong probe = m.Hint.Term > 0 ? FindAgreement(Math.Min(m.Hint.Index, _log.Last.Index), m.Hint.Term).Index : m.Hint.Index;
            if (peer.StepBack(m.Log.Index, probe, m.SentAtMs))
            {
                if (peer.State == ProgressState.Replicate)
                    peer.BecomeProbe();
                SendAppend(peer, evenIfEmpty: true);
            }

            return;
        }

        if (m.Log.Index > _log.Last.Index)
            throw AcknowledgedTooMuch(m.From, m.Log.Index);

        // Index 0 acknowledges nothing: it is the reply to a message of an older term, which this node may have led too.
        if (peer.Acknowledge(m.Log.Index) || (m.Log.Index > 0 && peer.Match == m.Log.Index && peer.State == ProgressState.Probe))
            OnProgress(peer);
    }

    /// <summary>The leader can't tell whose log is wrong. If its own is, further entries would replace committed ones.</summary>
    private InvariantViolationException AcknowledgedTooMuch(RaftId member, ulong index) => new(
        $"a member acknowledges only what this leader has sent, but the member {member} has committed entry {index}, and this log ends at "
        + $"{_log.Last.Index}. That member may run on a log of another cluster, or the other voters on older copies of their disks");

    private void OnProgress(Progress peer)
    {
        switch (peer.State)
        {
            case ProgressState.Probe:
                peer.BecomeReplicate();
                break;
            case ProgressState.Snapshot when peer.Match + 1 >= _log.FirstIndex:
                // The transfer of the snapshot no longer matters: the member's log connects to this one again.
                peer.BecomeProbe();
                peer.BecomeReplicate();
                break;
            case ProgressState.Replicate:
                peer.Inflight.FreeThrough(peer.Match);
                peer.RefreshFlow();
                break;
        }

        if (TryCommit())
            BroadcastAppend();
        else if (peer.CanUseCommit(_commit))
            SendAppend(peer, evenIfEmpty: true);

        // One acknowledgement may free the window for several messages.
        while (SendAppend(peer, evenIfEmpty: false))
        {
        }

        if (peer.Id == _transferTarget && peer.Match == _log.Last.Index)
            CompleteTransfer(peer.Id);
        ContinueConfiguration();
    }

    private void OnHeartbeatResponse(in Message m)
    {
        if (_role != RaftRole.Leader || _progress.Find(m.From) is not { } peer)
            return;
        if (m.Reject)
        {
            OnEntriesLost(peer, m);
            return;
        }

        if (peer.HasLostEntries && !HasRecoveredEntries(peer, m))
            return;
        peer.RecentlyActive = true;
        NoteClock(peer, m);
        NotePromise(peer, m);
        peer.Priority = m.Priority;
        peer.Resume();
        // A member that is behind, or whose log position is unknown, gets an Append. Its answer tells how to continue.
        if (peer.Match < _log.Last.Index || peer.State == ProgressState.Probe)
            SendAppend(peer, evenIfEmpty: true);
        OnRoundConfirmed(peer, m.ReadRound);
        ContinueConfiguration();
    }

    /// <summary>Counts this leader's own entries, like any other voter's, only when they are durable (P3).</summary>
    private void OnOwnEntriesDurable()
    {
        if (_role != RaftRole.Leader || _progress.Find(_config.Self) is not { } self)
            return;
        if (!self.Acknowledge(_durable.Index) || !TryCommit())
            return;
        BroadcastAppend();
        ContinueConfiguration();
    }

    /// <summary>
    /// Commits what a quorum has. Only entries of the current term are committed by counting; earlier ones are committed with them (Raft
    /// 5.4.2).
    /// </summary>
    private bool TryCommit()
    {
        ulong reached = JointQuorum.Reached(Members, new Matches(_progress));
        if (reached == ulong.MaxValue || reached <= _commit)
            return false;
        if (_log.TermAt(reached) != _term)
            return false;
        CommitThrough(reached);
        ReleaseUncommitted();
        StartWaitingReads();
        return true;
    }

    private void NoteClock(Progress peer, in Message m)
    {
        // An acknowledgement is stamped before it waits for the disk, and that wait would pass for a slow clock.
        if (m.Kind == MessageKind.AppendResponse && peer.ReportedClock != default)
            return;
        if (m.WallClockMs != 0)
            peer.ReportedClock = Clock with { WallMs = m.WallClockMs };
        if (m.SentAtMs > 0)
            peer.RoundTripMs = Math.Max(0, Clock.MonotonicMs - m.SentAtMs);
    }

    private readonly struct Matches(ProgressTable progress) : JointQuorum.IValues
    {
        public ulong Of(RaftId voter) => progress.Find(voter)?.CountedMatch ?? 0;
    }
}
