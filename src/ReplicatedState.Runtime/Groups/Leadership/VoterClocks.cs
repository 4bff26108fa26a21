using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// The wall clocks of a group's voters, as the leader knows them: their median, and the voters whose clocks are too far from it.
/// </summary>
/// <remarks>
/// A report is late by as much as the network or a pause took. So a clock is wrong only by more than the round trips explain. It raises an
/// alarm only if it was wrong at every look for a while, and if both the clock and the median were reported again after that while.
/// </remarks>
internal sealed class VoterClocks(long skewMsMax, long patienceMs)
{
    private readonly Dictionary<RaftId, long> _wrongSinceMs = [];
    private readonly SortedDictionary<RaftId, long> _alarms = [];
    private readonly List<long> _known = [];
    private long _latestMedianMs;

    /// <summary>
    /// The median of the known clocks in Unix milliseconds, and the lower one of the two for an even number, as in the time stamps of
    /// entries; null if no clock is known.
    /// </summary>
    public long? MedianMs { get; private set; }

    /// <summary>The voters whose clocks are wrong, and by how many milliseconds; positive is ahead.</summary>
    public IReadOnlyDictionary<RaftId, long> Alarms => _alarms;

    /// <summary>Updates the median and the alarms; true if the set of alarms has changed.</summary>
    /// <param name="clocks">The voters whose clocks are known.</param>
    /// <param name="nowMs">The monotonic clock.</param>
    public bool Look(List<VoterClock> clocks, long nowMs)
    {
        MedianMs = MedianOf(clocks, static clock => clock.WallMs);
        _latestMedianMs = MedianOf(clocks, static clock => clock.WallMs + clock.RoundTripMs) ?? 0;

        long medianReportedAtMs = long.MinValue;
        foreach (VoterClock clock in clocks)
        {
            if (IsRight(clock))
                medianReportedAtMs = Math.Max(medianReportedAtMs, clock.ReportedAtMs);
        }

        bool changed = _wrongSinceMs.Count > 0 && ClearFormerVoters(clocks);
        foreach (VoterClock clock in clocks)
            changed |= IsRight(clock) ? Clear(clock.Voter) : Suspect(clock, Math.Min(clock.ReportedAtMs, medianReportedAtMs), nowMs);
        return changed;
    }

    /// <summary>Forgets everything, because this node doesn't lead any more.</summary>
    public void Clear()
    {
        _wrongSinceMs.Clear();
        _alarms.Clear();
        MedianMs = null;
    }

    private long? MedianOf(List<VoterClock> clocks, Func<VoterClock, long> timeOf)
    {
        _known.Clear();
        foreach (VoterClock clock in clocks)
            _known.Add(timeOf(clock));
        _known.Sort();
        return _known.Count == 0 ? null : _known[(_known.Count - 1) / 2];
    }

    private bool ClearFormerVoters(List<VoterClock> clocks)
    {
        bool changed = false;
        foreach (RaftId suspect in _wrongSinceMs.Keys)
            changed |= !Contains(clocks, suspect) && Clear(suspect);
        return changed;
    }

    private static bool Contains(List<VoterClock> clocks, RaftId voter)
    {
        foreach (VoterClock clock in clocks)
        {
            if (clock.Voter == voter)
                return true;
        }

        return false;
    }

    private bool IsRight(in VoterClock clock) =>
        skewMsMax == 0 || (clock.WallMs - _latestMedianMs <= skewMsMax && MedianMs - (clock.WallMs + clock.RoundTripMs) <= skewMsMax);

    private bool Suspect(in VoterClock clock, long confirmedAtMs, long nowMs)
    {
        _wrongSinceMs.TryAdd(clock.Voter, nowMs);
        bool isNew = !_alarms.ContainsKey(clock.Voter);
        if (isNew && confirmedAtMs - _wrongSinceMs[clock.Voter] < patienceMs)
            return false;
        _alarms[clock.Voter] = clock.WallMs - MedianMs!.Value;
        return isNew;
    }

    private bool Clear(RaftId voter)
    {
        _wrongSinceMs.Remove(voter);
        return _alarms.Count > 0 && _alarms.Remove(voter);
    }
}
