using System.Globalization;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Space;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// The leader's work on time: it proposes a tick if something expires and no other entry advances log time, and it finds voters whose clock
/// is wrong.
/// </summary>
internal sealed class LogTime(
    NodeContext node, ClusterGroup group, ClusterView view, RaftCore core, GroupMachineSlot machine, DiskSpace space,
    MemberReports reports, Proposals proposals)
{
    /// <summary>
    /// The shortest interval between ticks for expiring sessions, however many expire. Ticks for timers wait only for the previous entry.
    /// </summary>
    private const int ExpiryIntervalMsMin = 1000;

    /// <summary>
    /// While log time is ahead of the clocks, only an entry records that time has passed. So much of a timer's wait can be lost with a
    /// leader: a minute, at half speed.
    /// </summary>
    private const int UnrecordedMsMax = 30_000;

    private readonly LogTimeLead _lead = new(node.Options.Raft.ElectionTimeoutMaxMs);
    private readonly VoterClocks _clocks = new(node.Options.Raft.MaxClockSkewMs, node.Options.Raft.ElectionTimeoutMaxMs);
    private readonly List<VoterClock> _readings = [];
    private long _nextExpiryEntryMs;

    /// <summary>What is wrong with the clocks of the group's voters; null while they agree with each other and the log.</summary>
    /// <remarks>Only the leader knows.</remarks>
    public string? Alarm => DescribeClocks() ?? DescribeLead();

    private string Subject => $"Group {group.Id} ({group.Name})";

    /// <summary>By how many milliseconds a voter's wall clock was ahead of the median at the last look; null if it isn't known.</summary>
    public long? SkewOf(RaftId voter)
    {
        foreach (VoterClock clock in _readings)
        {
            if (clock.Voter == voter)
                return clock.WallMs - _clocks.MedianMs;
        }

        return null;
    }

    /// <summary>Whether a timer or an expiry will need an entry within a time.</summary>
    public bool IsEntryDueWithin(long ms)
    {
        (long timerMs, long expiryMs) = machine.Position.Next;
        return core.NextLogTimeMs + ms >= Math.Min(timerMs, expiryMs);
    }

    /// <summary>Compares the clocks, and proposes a tick if one is due.</summary>
    public void Look(long nowMs)
    {
        if (core.Role != RaftRole.Leader)
        {
            _clocks.Clear();
            _lead.Clear();
            return;
        }

        CoreStatus status = core.Status;
        _readings.Clear();
        foreach (RaftId voter in status.Configuration.Voters)
        {
            if (core.ProgressOf(voter) is { WallClockMs: { } wallMs } progress)
                _readings.Add(new VoterClock(voter, wallMs, progress.ClockReportedAtMs, progress.RoundTripMs));
        }

        if (_clocks.Look(_readings, nowMs))
            node.Log.ClocksChanged(DescribeClocks() ?? $"{Subject}: the clocks of all voters agree again.");
        if (node.Options.Raft.MaxClockSkewMs > 0 && _clocks.MedianMs is { } medianMs && _lead.Look(status.LastLogTimeMs - medianMs, nowMs))
            node.Log.ClocksChanged(DescribeLead() ?? $"{Subject}: the clocks have caught up with log time.");
        ProposeTickIfDue(status.Last.Index, nowMs);
    }

    /// <summary>Proposes the next tick at once if the last entry had no room for all timers that were due.</summary>
    /// <remarks>A timer that is due exactly at log time waits for <see cref="Look"/>, because it may set itself again for ever.</remarks>
    public void ContinueBacklog()
    {
        if (machine.Machine is { } current && current.NextTimerMs < current.LogTimeMs && core.Role == RaftRole.Leader && !proposals.HasOwn)
            ProposeTickIfDue(core.Status.Last.Index, core.Clock.MonotonicMs);
    }

    /// <summary>
    /// Proposes an entry that only advances log time, if something is due to expire or a timer is due. Any entry under way advances log
    /// time as well, so such an entry is waited for.
    /// </summary>
    private void ProposeTickIfDue(ulong lastIndex, long nowMs)
    {
        if (space.IsLow || reports.LackOfSpace is not null
            || machine.HaltReason is not null || machine.Applied != lastIndex || !machine.IsFilled)
            return;
        if (core.NextLogTimeMs is not { } logTimeMs)
            return;

        // Everything is applied, so the position is exact, also while the machine is lent for queries.
        (long timerMs, long expiryMs) = machine.Position.Next;
        bool expires = logTimeMs >= expiryMs && nowMs >= _nextExpiryEntryMs;
        if (!expires && logTimeMs < timerMs && !IsWaitUnrecorded(logTimeMs))
            return;
        if (expires)
            _nextExpiryEntryMs = nowMs + ExpiryIntervalMsMin;
        proposals.TakeOwn(EntryKind.Tick, []);
    }

    private bool IsWaitUnrecorded(long logTimeMs) => machine.Position is { Counts.Timers: > 0, LogTimeMs: var recordedMs }
        && recordedMs >= _clocks.MedianMs
        && logTimeMs - recordedMs >= UnrecordedMsMax;

    private string? DescribeLead() => _lead.AlarmMs is not { } leadMs ? null : string.Create(
        CultureInfo.InvariantCulture,
        $"{Subject}: log time is {TimeSpan.FromSeconds(leadMs / 1000)} ahead of the voters' median, because most clocks were ahead "
        + $"or are behind. Log time and timers run at half speed until the clocks have caught up.");

    private string? DescribeClocks()
    {
        if (_clocks.Alarms.Count == 0)
            return null;
        IEnumerable<string> clocks = _clocks.Alarms.Select(alarm => string.Create(
            CultureInfo.InvariantCulture,
            $"that of {view.NameOf(alarm.Key)} is {Math.Abs(alarm.Value)} ms {(alarm.Value > 0 ? "ahead" : "behind")}"));
        return $"{Subject}: wall clocks are further from the voters' median than {node.Options.Raft.MaxClockSkewMs} "
            + $"ms (raft.max_clock_skew): {string.Join(", ", clocks)}. Check how these nodes synchronise their time.";
    }
}
