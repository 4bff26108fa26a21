namespace ReplicatedState.Consensus;

/// <summary>
/// Raft for one group on one node, as a synchronous and deterministic state machine. It receives events and returns effects. It never
/// awaits, locks, reads a clock, logs or touches a file. Not thread-safe.
/// </summary>
/// <remarks>
/// How to drive it, with an example: src/ReplicatedState.Consensus/README.md. In short: set <see cref="Clock"/>; report events with
/// <see cref="Step"/>, <see cref="Tick"/>, <see cref="Propose"/> and the <c>On…</c> methods; then call <see cref="TakeEffects"/>, and carry
/// the effects out.
/// Two rules hold everywhere. A node states what its own disk has (a vote, an acknowledgement) only after the disk has it. And the log
/// alone decides about membership and terms: an appended entry counts at once, and a truncated one no longer counts.
/// Each concept has a file of its own: Election, Replication (the leader), Following (the follower), ReadIndex, LeaderLease, Freshness,
/// Membership, SnapshotTransfer, LeadershipTransfer, Priority, Proposals, Durability, Timers, ClockStall, Distrust, MessageRouting.
/// </remarks>
public sealed partial class RaftCore
{
    private readonly CoreConfig _config;
    private readonly IRng _rng;
    private readonly ITraceSink? _trace;
    private readonly RaftLog _log;
    private readonly ConfigurationHistory _configurations;
    private readonly ProgressTable _progress;
    private readonly LogClock _logClock;
    private readonly Effects _out = new();

    private RaftRole _role;
    private ulong _term;
    private RaftId _vote;
    private RaftId _leader;
    private ulong _commit;
    private ulong _applied;
    private SoftState _reportedSoftState;
    private bool _halted;

    /// <summary>Starts a core from the state on the disk.</summary>
    /// <param name="config">Limits and timeouts.</param>
    /// <param name="boot">Term, vote, commit index and applied index, as found on the disk.</param>
    /// <param name="log">The log, as found on the disk; all of it counts as durable.</param>
    /// <param name="rng">The source of the random election timeouts.</param>
    /// <param name="trace">Receives every transition.</param>
    /// <exception cref="ArgumentException">The configuration is invalid.</exception>
    /// <exception cref="InvariantViolationException">Log, snapshot and hard state contradict each other.</exception>
    /// <exception cref="LogReadException">The log can't be read.</exception>
    public RaftCore(CoreConfig config, PersistedState boot, ILogReader log, IRng rng, ITraceSink? trace = null)
    {
        config.Validate();
        _config = config;
        AppendEntriesMax = config.AppendEntriesMax;
        _rng = rng;
        _trace = trace;
        _log = new RaftLog(log);
        _configurations = new ConfigurationHistory(log.Snapshot);
        _progress = new ProgressTable(config);
        _logClock = new LogClock(config.Self);
        _term = _termAtStart = boot.HardState.Term;
        _vote = boot.HardState.Vote;
        _commit = Math.Max(boot.HardState.Commit, log.Snapshot.Index);
        _applied = boot.Applied;
        Invariant.Holds(_term >= _log.Last.Term || config.MayLackHardState, "the stored term is not below the term of the last entry");
        Invariant.Holds(_commit <= _log.Last.Index, "the stored commit index lies within the log");
        Invariant.Holds(_applied >= log.Base.Index, "the state machine has applied all compacted entries");
        Invariant.Holds(_applied <= _log.Last.Index, "the applied index lies within the log");
        _commit = Math.Max(_commit, _applied);
        _applyHanded = _applied;
        _durable = _log.Last;
        _handedHardState = _durableHardState = new HardState(_term, _vote, boot.HardState.Commit);
        ReadConfigurations(log);
        TrackMembers();
        _abstainTicksLeft = _term > 0 ? config.AbstainTicks : 0;
        ResetElectionTimer();
        if (_configurations.IsAlwaysOnlyVoter(config.Self))
        {
            // This node has been the only voter in every known configuration. So no other node can have won a vote or hold a promise, and
            // there is nothing to wait for.
            _electionTimeoutTicks = 1;
            _abstainTicksLeft = 0;
        }

        _reportedSoftState = new SoftState(_role, _term, _leader);
    }

    /// <summary>The node's clocks. Set them before each call that needs a newer reading.</summary>
    /// <remarks>
    /// Leases depend on the order: read the clocks after the messages and reads of the next call have arrived, and before its effects
    /// leave.
    /// </remarks>
    public ClockReading Clock { get; set; }

    /// <summary>
    /// The maximum number of entries in one Append, at least 1. It may be changed between calls; at first, it is
    /// <see cref="CoreConfig.AppendEntriesMax"/>.
    /// </summary>
    public int AppendEntriesMax { get; set; }

    /// <summary>This node's role in the group.</summary>
    public RaftRole Role => _role;

    /// <summary>The state of the core, for operators and tests.</summary>
    public CoreStatus Status => new(
        _role,
        _leader,
        new HardState(_term, _vote, _commit),
        _applied,
        _log.FirstIndex,
        _log.Last,
        _durable,
        _configurations.Current,
        _transferTarget,
        _uncommittedBytes,
        _log.LastLogTimeMs,
        _halted);

    /// <summary>The log time that this leader would give an entry now, in Unix milliseconds; null where this node doesn't lead.</summary>
    public long? NextLogTimeMs =>
        _role == RaftRole.Leader ? _logClock.Next(_log.LastLogTimeMs, Clock, Members.Voters, _progress).StampMs : null;

    /// <summary>The configuration that is in force at an index, and the index of its entry; for a snapshot at that index.</summary>
    /// <param name="index">An index from the log's base to its last index.</param>
    public (ulong Index, Configuration Configuration) ConfigurationAt(ulong index) => _configurations.At(index);

    /// <summary>This leader's view of a member; null where this node doesn't lead or doesn't know the member.</summary>
    public PeerProgress? ProgressOf(RaftId peer)
    {
        if (_role != RaftRole.Leader || _progress.Find(peer) is not { } p)
            return null;
        return new PeerProgress(
            p.Match, p.Next, p.State, p.PendingSnapshot, p.RecentlyActive, p.IsPaused, p.Inflight.Count, p.Inflight.Bytes,
            p.Id == _config.Self ? Clock.WallMs : LogClock.Estimate(p.ReportedClock, Clock))
        {
            HasLostEntries = p.HasLostEntries,
            ConfirmedRound = p.ConfirmedRound,
            Priority = p.Priority,
            RoundTripMs = p.RoundTripMs,
            ClockReportedAtMs = p.Id == _config.Self ? Clock.MonotonicMs : p.ReportedClock.MonotonicMs,
        };
    }

    private Configuration Members => _configurations.Current;

    private bool IsSelfVoter => Members.IsVoter(_config.Self);

    private void ReadConfigurations(ILogReader log)
    {
        var window = new Entry[Math.Min(log.LastIndex, 1024)]; // each read may be a request to a database
        // The snapshot has the newest configuration of the entries that it covers. Those that the log still keeps can be gigabytes.
        for (ulong next = Math.Max(log.FirstIndex, log.Snapshot.Index + 1); next <= log.LastIndex;)
        {
            int read = log.Read(next, window, 1024 * 1024);
            Invariant.Holds(read > 0, "the log holds every entry from its first to its last");
            for (int i = 0; i < read; i++)
            {
                if (window[i].Kind == EntryKind.Config)
                    _configurations.Append(window[i].Index, ConfigurationCodec.Decode(window[i].Payload.Span));
            }

            next += (ulong)read;
        }
    }

    private void Trace(TransitionKind kind, RaftId peer = default, LogPosition position = default) =>
        _trace?.OnTransition(new Transition(kind, _config.Group, _config.Self, _term, peer, position));
}
