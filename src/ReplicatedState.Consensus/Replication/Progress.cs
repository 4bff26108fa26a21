namespace ReplicatedState.Consensus;

/// <summary>
/// A leader's view of one member, and how it sends entries to it (dissertation 10.2.1: pipelining, with a probe to find where the logs
/// agree).
/// </summary>
internal sealed class Progress(RaftId id, CoreConfig config)
{
    private bool _wasActiveBefore;
    private bool _hasJustProbed;
    private (ulong Through, long SentAtMs, bool WasRepeated) _probe;

    public RaftId Id { get; } = id;

    /// <summary>
    /// The last index that is known to be durable on the member. Never decreases within a term, unless the member reported lost entries.
    /// </summary>
    public ulong Match { get; private set; }

    /// <summary>The next index to send.</summary>
    public ulong Next { get; private set; }

    public ProgressState State { get; private set; }

    public ulong PendingSnapshot { get; private set; }

    /// <summary>The highest commit index that the member was sent and that its log can use.</summary>
    public ulong SentCommit { get; private set; }

    /// <summary>Whether the leader waits for an answer before it sends more: a probe is unanswered, or the window is full.</summary>
    public bool FlowPaused { get; private set; }

    /// <summary>The last entry of the unanswered probe; 0 if there is none.</summary>
    public ulong ProbedThrough => _probe.Through;

    /// <summary>Whether the member was heard from since the last quorum check.</summary>
    public bool RecentlyActive { get; set; }

    /// <summary>Whether the member was heard from since the quorum check before the last one. True of every live member.</summary>
    public bool WasHeardFrom => RecentlyActive || _wasActiveBefore;

    /// <summary>The latest read round that the member confirmed in this term.</summary>
    public ulong ConfirmedRound { get; set; }

    /// <summary>
    /// The member's wall clock as last reported, and the leader's monotonic clock when the report arrived; 0 before the first report.
    /// </summary>
    public ClockReading ReportedClock { get; set; }

    /// <summary>
    /// When this leader sent the latest message of its term that the member answered, by the leader's monotonic clock; 0 where there is
    /// none.
    /// </summary>
    public long HeardSentAtMs { get; set; }

    /// <inheritdoc cref="PeerProgress.RoundTripMs"/>
    public long RoundTripMs { get; set; }

    /// <summary>
    /// The member's promise: for this many milliseconds after that message arrived, it grants no vote to another candidate.
    /// </summary>
    public int PromiseMs { get; set; }

    /// <summary>The member's priority, as last reported.</summary>
    public int Priority { get; set; }

    /// <summary>Whether the member stored the whole log of the last measurement within <see cref="CoreConfig.KeepUpTicks"/>.</summary>
    public bool KeepsUp { get; set; }

    /// <summary>In how many quorum checks in a row the member had answered and kept up.</summary>
    public int HealthyChecks { get; set; }

    /// <summary>In how many of those, in a row, it had a higher priority than the leader. It waives that while it has trouble.</summary>
    public int PreferredChecks { get; set; }

    /// <summary>
    /// Whether the member reported that it holds less than <see cref="Match"/>. Then its acknowledgements don't count, and it gets only
    /// heartbeats.
    /// </summary>
    public bool HasLostEntries { get; private set; }

    /// <summary>The first round of heartbeats after that report.</summary>
    public ulong LostInRound { get; private set; }

    /// <summary>The match index that counts in a quorum.</summary>
    public ulong CountedMatch => HasLostEntries ? 0 : Match;

    public InflightWindow Inflight { get; } = new(config.InflightMessagesMax, config.InflightSmallMessagesMax, config.InflightBytesMax);

    public bool IsPaused => State == ProgressState.Snapshot || FlowPaused || HasLostEntries;

    /// <summary>Resets all fields, for a new term or after lost entries were found again.</summary>
    public void Reset(ulong next, ulong match)
    {
        Match = match;
        Next = next;
        State = ProgressState.Probe;
        PendingSnapshot = 0;
        SentCommit = 0;
        FlowPaused = _hasJustProbed = false;
        _probe = default;
        RecentlyActive = _wasActiveBefore = false;
        ConfirmedRound = 0;
        ReportedClock = default;
        HeardSentAtMs = 0;
        PromiseMs = 0;
        Priority = 0;
        HealthyChecks = PreferredChecks = 0;
        KeepsUp = false;
        HasLostEntries = false;
        Inflight.Clear();
    }

    /// <summary>Records the member's report that it lost entries. Everything else that was known about it is void.</summary>
    public void MarkEntriesLost(ulong round)
    {
        HasLostEntries = true;
        LostInRound = round;
        RecentlyActive = _wasActiveBefore = false;
        HeardSentAtMs = 0;
        PromiseMs = 0;
        HealthyChecks = PreferredChecks = 0;
    }

    /// <summary>Ends the period between two quorum checks.</summary>
    public void EndActivityWindow()
    {
        _wasActiveBefore = RecentlyActive;
        RecentlyActive = false;
    }

    public void BecomeProbe()
    {
        Next = State == ProgressState.Snapshot ? Math.Max(Match + 1, PendingSnapshot + 1) : Match + 1;
        SentCommit = Math.Min(SentCommit, Next - 1);
        Enter(ProgressState.Probe);
    }

    public void BecomeReplicate()
    {
        Next = Match + 1;
        Enter(ProgressState.Replicate);
    }

    public void BecomeSnapshot(ulong snapshotIndex)
    {
        Enter(ProgressState.Snapshot);
        PendingSnapshot = snapshotIndex;
        Next = snapshotIndex + 1;
        SentCommit = snapshotIndex;
    }

    /// <summary>The snapshot didn't arrive, so the next probe starts above <see cref="Match"/>.</summary>
    public void ForgetPendingSnapshot() => PendingSnapshot = 0;

    /// <summary>Handles an acknowledgement. Returns false if it is outdated.</summary>
    public bool Acknowledge(ulong index)
    {
        if (index <= Match)
            return false;
        Match = index;
        Next = Math.Max(Next, index + 1);
        FlowPaused = false;
        return true;
    }

    /// <summary>Handles the rejection of the Append after <paramref name="refused"/>. Returns false if it is outdated.</summary>
    public bool StepBack(ulong refused, ulong hint, long sentAtMs)
    {
        if (State == ProgressState.Replicate)
        {
            if (refused <= Match)
                return false;
            Next = Match + 1;
        }
        else
        {
            // Repeats of an earlier, lost probe may still be under way. Their rejections say nothing about this one.
            bool isProbeLost = _probe.WasRepeated && refused == ProbedThrough && sentAtMs >= _probe.SentAtMs;
            if (Next - 1 != refused && !isProbeLost)
                return false;
            Next = Math.Max(Math.Min(isProbeLost ? Next : refused, hint + 1), Match + 1);
            _probe = default;
            FlowPaused = false;
        }

        SentCommit = Math.Min(SentCommit, Next - 1);
        return true;
    }

    /// <summary>Records that an Append was sent.</summary>
    public void Sent(int entries, long bytes, ulong commit, long nowMs)
    {
        if (State == ProgressState.Replicate)
        {
            if (entries > 0)
            {
                Next += (ulong)entries;
                Inflight.Add(Next - 1, bytes);
            }

            FlowPaused = Inflight.IsFull;
        }
        else if (entries > 0 || ProbedThrough > 0)
        {
            FlowPaused = _hasJustProbed = true;
            _probe = entries > 0 ? (Next - 1 + (ulong)entries, nowMs, false) : _probe with { WasRepeated = true };
        }

        SentCommit = commit;
    }

    /// <summary>Records the commit index that a heartbeat carried.</summary>
    public void HeartbeatSent(ulong commit) => SentCommit = commit;

    /// <summary>
    /// Ends a pause. Any answer shows that messages arrive, so one more may be sent. A probe is repeated at most once a heartbeat interval,
    /// not for each round of reads.
    /// </summary>
    public void Resume() => FlowPaused &= _hasJustProbed;

    /// <summary>Begins the next heartbeat interval.</summary>
    public void AllowProbe() => _hasJustProbed = false;

    /// <summary>Pauses until the member answers any message.</summary>
    public void AwaitAnswer() => FlowPaused = true;

    /// <summary>Whether sending this commit index would let the member commit more.</summary>
    public bool CanUseCommit(ulong commit) => commit > SentCommit && SentCommit < Next - 1;

    public void RefreshFlow() => FlowPaused = State == ProgressState.Replicate && Inflight.IsFull;

    private void Enter(ProgressState state)
    {
        FlowPaused = _hasJustProbed = false;
        _probe = default;
        PendingSnapshot = 0;
        State = state;
        Inflight.Clear();
    }
}
