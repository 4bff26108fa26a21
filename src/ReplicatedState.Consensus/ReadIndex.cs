namespace ReplicatedState.Consensus;

// Dissertation 6.4. When a read arrives, the leader notes its commit index. A quorum must then answer a heartbeat that was sent later,
// which proves that the leader still led when the read arrived. The read is linearizable on any state that has applied the noted index.
// Rounds of heartbeats are numbered within a term, so that a late or duplicate answer never confirms a newer read.
// One round is under way at a time, and the reads that arrive meanwhile share the next. Regular heartbeats repeat a lost round.
// A follower's request stands for its answer to a heartbeat: it was sent after the read arrived, and from no later term. So the request
// needs no round where the follower and the leader are a quorum.
public sealed partial class RaftCore
{
    private readonly Queue<PendingRead> _pendingReads = new();
    private readonly Queue<ReadContext> _waitingReads = new();
    private readonly Queue<ForwardedRead> _forwardedReads = new();
    private ulong _readRound;
    private ulong _ticks;

    /// <summary>
    /// Requests a read index: the index that must be applied before a linearizable read. <see cref="Effects.Reads"/> or
    /// <see cref="Effects.ReadsFailed"/> brings the answer.
    /// </summary>
    /// <remarks>
    /// Use a new context for each request, also to retry a read. Where a lease confirmed the read, call <see cref="MayAnswer"/> before the
    /// reply leaves.
    /// </remarks>
    public void RequestRead(in ReadContext context, ReadMode mode = ReadMode.Linearizable)
    {
        if (_halted)
            return;
        if (_role == RaftRole.Leader)
        {
            AcceptRead(context, mode);
            return;
        }

        if (_leader.IsNone || _forwardedReads.Count >= _config.PendingReadsMax)
        {
            _out.ReadsFailed.Add(context);
            return;
        }

        var read = new ForwardedRead(context, mode, _ticks, Clock.MonotonicMs);
        _forwardedReads.Enqueue(read);
        AskLeader(read);
    }

    /// <summary>Whether this leader waits for the answers to a round. A read that is requested meanwhile waits for them too.</summary>
    public bool IsConfirmingReads => _pendingReads.TryPeek(out PendingRead oldest) && oldest.Round <= _readRound;

    private bool IsReadRoundDue => _role == RaftRole.Leader && _pendingReads.Count > 0 && !IsConfirmingReads;

    private bool HasCommittedInTerm => _log.TryTermAt(_commit, out ulong term) && term == _term;

    private void AskLeader(in ForwardedRead read) =>
        Send(new Message { Kind = MessageKind.ReadIndex, To = _leader, Read = read.Context, ByLease = read.Mode == ReadMode.Lease });

    private void AcceptRead(in ReadContext context, ReadMode mode)
    {
        if (mode == ReadMode.Lease && HoldsLease)
        {
            AnswerRead(context, _commit, Clock.MonotonicMs, leaseTerm: _term);
            return;
        }

        if (!_transferTarget.IsNone || _pendingReads.Count + _waitingReads.Count >= _config.PendingReadsMax)
        {
            // A leadership transfer may elect the next leader at any moment.
            FailRead(context);
            return;
        }

        if (!HasCommittedInTerm)
        {
            // Until an entry of its own term is committed, a leader's commit index may be below what earlier leaders acknowledged (etcd
            // #7331).
            _waitingReads.Enqueue(context);
            return;
        }

        if (IsQuorumWith(context.Origin))
            AnswerRead(context, _commit, Clock.MonotonicMs, leaseTerm: 0);
        else
            _pendingReads.Enqueue(new PendingRead(context, _commit, _readRound + 1, Clock.MonotonicMs));
    }

    private bool IsQuorumWith(RaftId asking) =>
        asking != _config.Self
        && _progress.Find(asking) is { HasLostEntries: false }
        && JointQuorum.Count(Members, new Pair(_config.Self, asking)) == ElectionResult.Won;

    private void StartWaitingReads()
    {
        if (!HasCommittedInTerm)
            return;
        while (_waitingReads.TryDequeue(out ReadContext context))
            AcceptRead(context, ReadMode.Linearizable);
    }

    /// <summary>Sends one round of heartbeats for all reads that arrived since the last round began.</summary>
    private void BroadcastReadRound()
    {
        _readRound++;
        BroadcastHeartbeat();
        ConfirmReads(); // a single voter needs no answers
    }

    private void OnRoundConfirmed(Progress peer, ulong round)
    {
        Invariant.Holds(round <= _readRound, "a member confirms only read rounds that this leader has started");
        if (round <= peer.ConfirmedRound)
            return;
        peer.ConfirmedRound = round;
        ConfirmReads();
    }

    private void ConfirmReads()
    {
        if (_pendingReads.Count == 0)
            return;
        ulong confirmed = JointQuorum.Reached(Members, new ConfirmedRounds(this));
        while (_pendingReads.TryPeek(out PendingRead read) && read.Round <= confirmed)
        {
            _pendingReads.Dequeue();
            AnswerRead(read.Context, read.Index, read.AskedAtMs, leaseTerm: 0);
        }
    }

    private void AnswerRead(in ReadContext context, ulong index, long askedAtMs, ulong leaseTerm)
    {
        if (context.Origin != _config.Self)
        {
            Send(
                new Message { Kind = MessageKind.ReadIndexResponse, To = context.Origin, Read = context, Log = new LogPosition(index, 0) });
            return;
        }

        _out.Reads.Add(new ConfirmedRead(context, index) { LeaseTerm = leaseTerm });
        NoteFreshness(index, askedAtMs);
    }

    private void FailRead(in ReadContext context)
    {
        if (context.Origin == _config.Self)
            _out.ReadsFailed.Add(context);
        else
            Send(new Message { Kind = MessageKind.ReadIndexResponse, To = context.Origin, Read = context, Reject = true });
    }

    private void OnReadIndex(in Message m)
    {
        ReadContext context = m.Read with { Origin = m.From };
        if (_role == RaftRole.Leader)
            AcceptRead(context, m.ByLease ? ReadMode.Lease : ReadMode.Linearizable);
        else
            FailRead(context);
    }

    private void OnReadIndexResponse(in Message m)
    {
        // Answers arrive in the order of the requests. The queue is searched only if some were lost or repeated.
        int forwarded = _forwardedReads.TryPeek(out ForwardedRead oldest) && oldest.Context == m.Read ? 1 : _forwardedReads.Count;
        for (int i = 0; i < forwarded; i++)
        {
            ForwardedRead read = _forwardedReads.Dequeue();
            if (read.Context != m.Read)
            {
                _forwardedReads.Enqueue(read);
            }
            else if (m.Reject)
            {
                _out.ReadsFailed.Add(read.Context);
            }
            else
            {
                // The Append with this commit index may wait behind later entries. An entry of the leader's term proves an equal log.
                if (_log.Holds(new LogPosition(m.Log.Index, m.Term)))
                    CommitThrough(m.Log.Index);
                _out.Reads.Add(new ConfirmedRead(read.Context, m.Log.Index));
                NoteFreshness(m.Log.Index, read.AskedAtMs);
            }
        }
    }

    private void StartReads() => _readRound = 0;

    /// <summary>Fails all waiting reads when leadership is lost: this node can't confirm them any more.</summary>
    private void FailReads()
    {
        while (_pendingReads.TryDequeue(out PendingRead read))
            FailRead(read.Context);
        while (_waitingReads.TryDequeue(out ReadContext context))
            FailRead(context);
    }

    private void FailForwardedReads()
    {
        while (_forwardedReads.TryDequeue(out ForwardedRead read))
            _out.ReadsFailed.Add(read.Context);
    }

    /// <summary>
    /// A request or its answer may be lost. So a forwarded read is repeated, and fails after the longest election timeout. Every copy was
    /// sent after the read arrived, so the answer to any of them is valid.
    /// </summary>
    private void TickForwardedReads()
    {
        _ticks++;
        while (_forwardedReads.TryPeek(out ForwardedRead read) && _ticks - read.AskedAtTick >= (ulong)_config.ElectionTicksMax)
        {
            _forwardedReads.Dequeue();
            _out.ReadsFailed.Add(read.Context);
        }

        foreach (ForwardedRead read in _forwardedReads)
        {
            if ((_ticks - read.AskedAtTick) % (ulong)(_config.ElectionTicksMin / 2) == 0)
                AskLeader(read);
        }
    }

    private readonly record struct PendingRead(ReadContext Context, ulong Index, ulong Round, long AskedAtMs);

    private readonly record struct ForwardedRead(ReadContext Context, ReadMode Mode, ulong AskedAtTick, long AskedAtMs);

    private readonly struct Pair(RaftId one, RaftId other) : JointQuorum.IBallots
    {
        public bool? Of(RaftId voter) => voter == one || voter == other;
    }

    private readonly struct ConfirmedRounds(RaftCore core) : JointQuorum.IValues
    {
        public ulong Of(RaftId voter) => voter == core._config.Self ? core._readRound : core._progress.Find(voter)?.ConfirmedRound ?? 0;
    }
}
