using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Counts the group's elections as this replica sees them. Owned by the shard.</summary>
/// <param name="onLeaderFound">Gets the microseconds for which no leader was known.</param>
internal sealed class ElectionCount(Action<long> onLeaderFound)
{
    private ulong _wonInTerm;
    private ulong _candidateInTerm;
    private RaftId _leader;
    private long? _leaderlessSinceMs;

    /// <summary>Terms in which this replica learnt of a leader.</summary>
    public long Won { get; private set; }

    /// <summary>Elections in which this replica was a candidate and didn't become the leader.</summary>
    public long Lost { get; private set; }

    /// <summary>How often another node than before became the leader.</summary>
    public long LeaderChanges { get; private set; }

    /// <summary>The role, the term or the leader has changed.</summary>
    public void OnSoftState(in SoftState state, long nowMs)
    {
        if (_candidateInTerm != 0 && (state.Term != _candidateInTerm || state.Role is not (RaftRole.Candidate or RaftRole.Leader)))
            Lost++;
        _candidateInTerm = state.Role == RaftRole.Candidate ? state.Term : 0;
        if (state.Leader.IsNone)
        {
            _leaderlessSinceMs ??= nowMs;
            return;
        }

        if (_leaderlessSinceMs is { } sinceMs)
            onLeaderFound((nowMs - sinceMs) * 1000);
        _leaderlessSinceMs = null;
        if (!_leader.IsNone && _leader != state.Leader)
            LeaderChanges++;
        _leader = state.Leader;
        if (state.Term == _wonInTerm)
            return;
        _wonInTerm = state.Term;
        Won++;
    }
}
