using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Groups;

/// <summary>How far a replica is behind what its leader has committed, in entries and in time. Owned by the shard.</summary>
/// <remarks>
/// The goal is the commit index of one moment; the next goal is set when it has been applied. So the age of the goal says how long this
/// replica needs to catch up, however heavy its commands are. The next goal may have been committed long before, so commit indexes are
/// sampled too. The heartbeats of earlier releases show only the part of the commit index that this log has.
/// </remarks>
/// <param name="settleMs">How long the first messages of a leader don't count: a new leader's commit index may be out of date.</param>
internal sealed class CatchingUp(long settleMs)
{
    /// <summary>A leader probes a member that has reconnected, or answers its question. Should it not, a replica waits this long.</summary>
    private const long AppendAwaitedMsMax = 60_000;

    private const long QuestionIntervalMs = 5000;
    private const long SampleMs = 1000;
    private const int SamplesMax = 600;

    /// <summary>Commit indexes that aren't applied yet, each with the time at which it was known.</summary>
    private readonly Queue<(ulong Committed, long AtMs)> _unapplied = new(4);

    private long _sampledAtMs;
    private long _askedAtMs;
    private long _firstHeardAtMs = long.MaxValue;
    private long _heardAtMs;
    private long _goalAtMs;
    private long _lastGoalTookMs;
    private long _appliedAtMs;
    private ulong _applied;
    private ulong _goal;
    private ulong _offered;
    private bool _hasGoal;
    private bool _knowsCommit;

    /// <summary>The highest commit index that a leader has sent; on the leader, its own.</summary>
    public ulong Committed { get; private set; }

    /// <summary>Whether this replica has applied everything that was committed when it came back, and awaits no snapshot.</summary>
    public bool HasCaughtUp { get; private set; }

    /// <summary>How long committed entries have been waiting to be applied here; 0 if there are none.</summary>
    public long BehindMs { get; private set; }

    /// <summary>The part of <see cref="BehindMs"/> in which nothing at all was applied.</summary>
    public long StalledMs { get; private set; }

    /// <summary>How long the leader has been silent; 0 on a leader that has committed an entry of its term.</summary>
    public long SilenceMs { get; private set; }

    /// <summary>Whether entries are applied within a time. The last goal counts too, because the age of a new one starts at 0.</summary>
    public bool KeepsUp(long withinMs) => HasCaughtUp && Math.Max(BehindMs, _lastGoalTookMs) < withinMs;

    /// <summary>Takes the commit index from a leader's message.</summary>
    public void Hear(in Message message, long nowMs)
    {
        if (message.Kind is not (MessageKind.Append or MessageKind.Heartbeat or MessageKind.Snapshot))
            return;

        // During a silence, the leader may have committed and compacted what this replica lacks.
        _knowsCommit = message.Kind != MessageKind.Heartbeat || (_knowsCommit && nowMs - _heardAtMs < QuestionIntervalMs);
        Note(Math.Max(message.Commit, message.Hint.Index), nowMs);
        _firstHeardAtMs = Math.Min(_firstHeardAtMs, nowMs);
    }

    /// <summary>
    /// Takes this replica's own commit index while it leads. Before an entry of its term is committed, a leader doesn't know that index.
    /// </summary>
    public void Lead(HardState state, ILogReader log, long nowMs)
    {
        if (state.Commit >= log.Base.Index && log.TermAt(state.Commit) == state.Term)
            Lead(state.Commit, nowMs);
    }

    /// <summary>Takes this replica's own commit index while it leads.</summary>
    public void Lead(ulong committed, long nowMs)
    {
        Note(committed, nowMs);
        _knowsCommit = true;
        _firstHeardAtMs = Math.Min(_firstHeardAtMs, nowMs - settleMs);
    }

    /// <summary>The replica was quiescent until now, so nothing waited to be applied.</summary>
    /// <param name="heardAtMs">When the leader was last heard.</param>
    /// <param name="nowMs">The monotonic clock.</param>
    public void OnQuiescent(long heardAtMs, long nowMs) => (_heardAtMs, _goalAtMs) = (Math.Max(_heardAtMs, heardAtMs), nowMs);

    /// <summary>A leader offers a snapshot. Any thread.</summary>
    public void OnSnapshotOffered(ulong index) => Volatile.Write(ref _offered, index);

    /// <summary>A read index is the leader's commit index. It shows the lag of a replica that gets heartbeats but no entries.</summary>
    public void OnReadConfirmed(ulong index) => (Committed, _knowsCommit) = (Math.Max(Committed, index), true);

    /// <summary>Whether to ask for a read index. A replica whose snapshot waits for its turn gets nothing but heartbeats.</summary>
    public bool IsQuestionDue(long nowMs)
    {
        if (_knowsCommit || _firstHeardAtMs == long.MaxValue || nowMs - Math.Max(_firstHeardAtMs, _askedAtMs) < QuestionIntervalMs)
            return false;
        _askedAtMs = nowMs;
        return true;
    }

    /// <summary>Compares the commit index with what is applied.</summary>
    public void Look(ulong applied, long nowMs)
    {
        ulong offered = Volatile.Read(ref _offered);
        Committed = Math.Max(Committed, offered);
        SilenceMs = _firstHeardAtMs == long.MaxValue ? 0 : nowMs - _heardAtMs;
        // On a slow link, heartbeats arrive long before the first Append.
        if (_firstHeardAtMs == long.MaxValue || nowMs - _firstHeardAtMs < (_knowsCommit || offered > 0 ? settleMs : AppendAwaitedMsMax))
            return;
        if (!_hasGoal || applied >= _goal)
        {
            HasCaughtUp |= _hasGoal;
            _lastGoalTookMs = _hasGoal ? nowMs - _goalAtMs : 0;
            (_hasGoal, _goal, _goalAtMs) = (true, Committed, nowMs);
        }

        HasCaughtUp = (HasCaughtUp || applied >= _goal) && applied >= offered;
        long oldestMs = Math.Min(_goalAtMs, Sample(applied, nowMs));
        BehindMs = applied >= Committed ? 0 : nowMs - oldestMs;
        if (applied != _applied)
            (_applied, _appliedAtMs) = (applied, nowMs);
        StalledMs = Math.Min(BehindMs, nowMs - _appliedAtMs);
    }

    /// <summary>Samples the commit index, and returns the time of the oldest sample that isn't applied yet.</summary>
    private long Sample(ulong applied, long nowMs)
    {
        while (_unapplied.TryPeek(out var first) && first.Committed <= applied)
            _unapplied.Dequeue();
        if (applied < Committed && nowMs - _sampledAtMs >= SampleMs && _unapplied.Count < SamplesMax)
            _unapplied.Enqueue((Committed, _sampledAtMs = nowMs));
        return _unapplied.TryPeek(out var oldest) ? oldest.AtMs : nowMs;
    }

    private void Note(ulong committed, long nowMs)
    {
        Committed = Math.Max(Committed, committed);
        _heardAtMs = nowMs;
    }
}
