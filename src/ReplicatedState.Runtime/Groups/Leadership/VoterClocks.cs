using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// The wall clocks of a group's voters, as the leader knows them: their median, and the voters whose clocks are too far from it.
/// </summary>
/// <remarks>
/// A voter's clock is known from its last report, advanced by the leader's monotonic clock. A report is late by as much as the network or a
/// pause took. So a clock raises an alarm only if it was wrong at every look for a while.
/// </remarks>
internal sealed class VoterClocks(long skewMsMax, long patienceMs)
{
    private readonly Dictionary<RaftId, long> _wrongSinceMs = [];
    private readonly SortedDictionary<RaftId, long> _alarms = [];
    private readonly List<long> _known = [];

    /// <summary>
    /// The median of the known clocks in Unix milliseconds, and the lower one of the two for an even number, as in the time stamps of
    /// entries; null if no clock is known.
    /// </summary>
    public long? MedianMs { get; private set; }

    /// <summary>The voters whose clocks are wrong, and by how many milliseconds; positive is ahead.</summary>
    public IReadOnlyDictionary<RaftId, long> Alarms => _alarms;

    /// <summary>Updates the median and the alarms; true if the set of alarms has changed.</summary>
    /// <param name="clocks">The voters' clocks in Unix milliseconds; null if not known.</param>
    /// <param name="nowMs">The monotonic clock.</param>
    public bool Look(List<(RaftId Voter, long? ClockMs)> clocks, long nowMs)
    {
        _known.Clear();
        foreach ((_, long? clock) in clocks)
        {
            if (clock is { } value)
                _known.Add(value);
        }

        _known.Sort();
        MedianMs = _known.Count == 0 ? null : _known[(_known.Count - 1) / 2];
        bool changed = _alarms.Count > 0 && ClearFormerVoters(clocks);
        foreach ((RaftId voter, long? clock) in clocks)
            changed |= Judge(voter, clock, nowMs);
        return changed;
    }

    /// <summary>Forgets everything, because this node doesn't lead any more.</summary>
    public void Clear()
    {
        _wrongSinceMs.Clear();
        _alarms.Clear();
        MedianMs = null;
    }

    private bool ClearFormerVoters(List<(RaftId Voter, long? ClockMs)> clocks)
    {
        bool changed = false;
        foreach (RaftId gone in _alarms.Keys.Except(clocks.Select(static clock => clock.Voter)).ToList())
            changed |= Clear(gone);
        return changed;
    }

    private bool Judge(RaftId voter, long? clock, long nowMs)
    {
        if (skewMsMax == 0 || clock is not { } value || Math.Abs(value - MedianMs!.Value) <= skewMsMax)
            return Clear(voter);
        _wrongSinceMs.TryAdd(voter, nowMs);
        if (nowMs - _wrongSinceMs[voter] < patienceMs)
            return false;
        bool isNew = !_alarms.ContainsKey(voter);
        _alarms[voter] = value - MedianMs!.Value;
        return isNew;
    }

    private bool Clear(RaftId voter)
    {
        _wrongSinceMs.Remove(voter);
        return _alarms.Count > 0 && _alarms.Remove(voter);
    }
}
