namespace ReplicatedState.Consensus;

// Dissertation 6.4.1: reads without a round of messages. After each message from its leader, a voter grants no vote to another candidate
// for LeasePromiseMs, by its own clock, from the moment of receipt. This is the voter's promise. The leader counts the same time from when
// it *sent* the message, which is earlier, and subtracts what the voter's clock may gain on its own. While the promises of a quorum hold,
// no other node can be elected. Keeps I18: while a lease is valid, no other node leads a higher term.
//
// Why this holds:
// - The quorum that elects the first later leader shares a voter with every quorum that a lease is computed from. A lease needs a committed
//   entry of the leader's own term, so the later leader's log contains this log up to that entry. Beyond it, the two configurations differ
//   only by changes that this leader made, one at a time. The promise of the shared voter has expired when it votes.
// - A promise holds whatever else the voter learns: it is stored apart from term, role and known leader. Only TimeoutNow ends it early.
//   After sending TimeoutNow, the leader has no lease in its term, however late that message or the votes that it causes arrive. A restart
//   forgets the promise, so a restarted node abstains for as long, with the same exception.
// - Clocks are read after a message was received and before one is sent (RaftCore.Clock). OnClockStall reports a clock that stood still.
// - No expiry time is stored. Each use computes the lease anew, under the configuration in force, so no expiry can outlive its reasons.
public sealed partial class RaftCore
{
    private RaftId _promisedTo;
    private long _promisedAtMs;
    private bool _hasSentTimeoutNow;

    /// <summary>
    /// Whether this leader has a valid lease at <see cref="Clock"/>. While it does, no other node can lead, and this node's commit index
    /// covers every write that was acknowledged anywhere.
    /// </summary>
    /// <remarks>
    /// Always false where leases are off, before the first entry of the term is committed, during a leadership transfer, and for the rest
    /// of the term after this leader has sent <see cref="MessageKind.TimeoutNow"/>.
    /// </remarks>
    public bool HoldsLease => LeaseEndMs > Math.Max(0, Clock.MonotonicMs);

    /// <summary>When the lease ends by the monotonic clock; 0 without one. Every call into the core may end it earlier.</summary>
    public long LeaseEndMs =>
        LeasesOn && !_halted && _role == RaftRole.Leader && _transferTarget.IsNone && !_hasSentTimeoutNow && HasCommittedInTerm
        && (IsSelfVoter || !IsConfigurationCommitted) // after a removal, a single voter that restarts keeps no promise
            ? (long)Math.Min(JointQuorum.Reached(Members, new PromiseEnds(this)), long.MaxValue)
            : 0;

    /// <summary>Whether the answer to a read may be sent. Call it after the query has run, with a newer <see cref="Clock"/>.</summary>
    /// <remarks>
    /// False where a lease confirmed the read and no longer holds: request the read again, with a new context. A read that a quorum
    /// confirmed stays valid.
    /// </remarks>
    public bool MayAnswer(in ConfirmedRead read) => read.LeaseTerm == 0 || (read.LeaseTerm == _term && HoldsLease);

    private bool LeasesOn => _config.LeasePromiseMs > 0;

    /// <summary>Records a message from the leader: the promise starts again.</summary>
    private void PromiseTo(RaftId leader)
    {
        _promisedTo = leader;
        _promisedAtMs = Clock.MonotonicMs;
    }

    /// <summary>
    /// Whether a promise forbids a vote for this candidate, which may be this node. The leader that has the promise may campaign: it has
    /// lost its leadership by then.
    /// </summary>
    private bool IsPromisedElsewhere(RaftId candidate) =>
        LeasesOn && !_promisedTo.IsNone && _promisedTo != candidate && Clock.MonotonicMs - _promisedAtMs <= _config.LeasePromiseMs;

    /// <summary>Records the promise in a member's answer, which echoes when this leader sent the message.</summary>
    private void NotePromise(Progress peer, in Message m)
    {
        // The answer to a message from before a clock stall doesn't count: the age of that message is unknown.
        if (LeasesOn && m.SentAtMs > Math.Max(peer.HeardSentAtMs, _stalledAtMs) && m.SentAtMs <= Clock.MonotonicMs)
            (peer.HeardSentAtMs, peer.PromiseMs) = (m.SentAtMs, m.PromiseMs);
    }

    private void ForgetPromises()
    {
        for (int i = 0; i < _progress.Count; i++)
            _progress[i].HeardSentAtMs = _progress[i].PromiseMs = 0;
    }

    /// <summary>
    /// When a voter's promise ends, by this node's clock; 0 where the voter gave none. This node never ends its own: a leader grants no
    /// vote in its term, and a newer term ends its leadership first.
    /// </summary>
    private ulong PromiseEndOf(RaftId voter)
    {
        if (voter == _config.Self)
            return ulong.MaxValue;
        if (_progress.Find(voter) is not { PromiseMs: > 0 } peer)
            return 0;
        // Rounded up, so that the gain of a clock is never underestimated.
        long gainMs = ((peer.PromiseMs * (long)_config.MaxClockDriftPerMille) + 999) / 1000;
        return (ulong)Math.Max(0, peer.HeardSentAtMs + peer.PromiseMs - gainMs - _config.TickMs);
    }

    private readonly struct PromiseEnds(RaftCore core) : JointQuorum.IValues
    {
        public ulong Of(RaftId voter) => core.PromiseEndOf(voter);
    }
}
