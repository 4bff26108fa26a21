namespace ReplicatedState.Consensus;

// Which voter should lead where several could. Safety doesn't depend on priority: votes go to candidates whose log is up to date, and no
// node campaigns earlier than it would without priorities. Priority has two effects. Voters with a lower priority wait longer before they
// campaign. And a leader transfers leadership to a voter of higher priority that has been healthy for a while; never to a lower one, so
// that leadership settles.
public sealed partial class RaftCore
{
    /// <summary>How many health checks in a row a better voter must pass before the first transfer of a term.</summary>
    private const int HealthyChecksMin = 3;

    /// <summary>The upper limit of that number, which doubles with each transfer.</summary>
    private const int HealthyChecksMax = 96;

    /// <summary>Better voters beyond this number don't lengthen the wait.</summary>
    private const int BetterVotersMax = 2;

    private int _betterVoters;
    private int _healthyChecksNeeded;

    /// <summary>Whether this node reports priority 0, so that no leader transfers leadership to it because of its priority.</summary>
    public bool WaivesPriority { get; set; }

    /// <summary>
    /// Ticks that this node waits beyond its election timeout, so that better voters campaign first. They apply once after a leader is
    /// lost.
    /// </summary>
    private int PriorityDelayTicks => Math.Min(_betterVoters, BetterVotersMax) * (_config.ElectionTicksMax - _config.ElectionTicksMin + 1);

    /// <summary>Transfers leadership to the best voter that was heard from recently. Does nothing while a transfer is under way.</summary>
    /// <returns>False where this node doesn't lead, or where no other voter was heard from recently.</returns>
    public bool StepDown() => StepDown(static _ => true);

    /// <summary>Transfers leadership as <see cref="StepDown()"/> does, to a voter that can serve as the leader.</summary>
    /// <param name="canLead">Whether a voter can serve, as far as the caller knows.</param>
    /// <returns>False where this node doesn't lead, or where no such voter was heard from recently.</returns>
    public bool StepDown(Predicate<RaftId> canLead)
    {
        ArgumentNullException.ThrowIfNull(canLead);
        if (_halted || _role != RaftRole.Leader)
            return false;
        if (!_transferTarget.IsNone)
            return true;
        if (BestVoter((_, peer) => (peer.RecentlyActive || peer.HealthyChecks > 0) && canLead(peer.Id)) is not { } successor)
            return false;
        StartTransfer(successor.Id);
        return true;
    }

    /// <summary>
    /// Gives leadership up without a transfer, for a leader that can bring no other voter up to date. The node then waits three of the
    /// longest election timeouts before it campaigns, so that the others elect one of them. Does nothing on other nodes.
    /// </summary>
    public void Resign()
    {
        if (_halted || _role != RaftRole.Leader)
            return;
        BecomeFollower(_term, RaftId.None);

        // Not the election timeout: a split vote of the others would start a term and reset that, and the longer log would win.
        _resignedTicksLeft = 3 * _config.ElectionTicksMax;
    }

    /// <summary>
    /// The best of the other voters that fulfil a condition: one whose log is up to date, and of those, the one with the highest priority.
    /// Groups choose differently among equals, so that a node that stops doesn't give all its groups to one other.
    /// </summary>
    private Progress? BestVoter(Func<RaftCore, Progress, bool> condition)
    {
        Progress? best = null;
        uint equals = 0;
        foreach (RaftId voter in Members.Voters)
        {
            if (voter == _config.Self || _progress.Find(voter) is not { } peer || !condition(this, peer))
                continue;
            if (best is null || IsBetterTarget(peer, best))
                (best, equals) = (peer, 1);
            else if (!IsBetterTarget(best, peer) && ReplacesEqual(++equals))
                best = peer;
        }

        return best;
    }

    /// <summary>True for one in this many groups. Groups 0 and 1 choose alike, because they share messages under one leader.</summary>
    /// <remarks>The term is part of the hash, or groups that have moved together once would do so for ever.</remarks>
    private bool ReplacesEqual(uint equals)
    {
        const ulong Golden = 0x9E3779B97F4A7C15;
        ulong hash = unchecked(((_term << 32) ^ _config.Group.Value) * Golden);
        return _config.Group.Value > 1 && (unchecked((hash ^ (hash >> 32)) * Golden) >> 40) % equals == 0;
    }

    private bool IsBetterTarget(Progress a, Progress b)
    {
        bool isUpToDate = a.Match >= _commit;
        if (isUpToDate != (b.Match >= _commit))
            return isUpToDate;
        return a.Priority != b.Priority ? a.Priority > b.Priority : a.Match > b.Match;
    }

    /// <summary>Runs once an election timeout. A member is healthy if it has answered and its log keeps up.</summary>
    private void CheckHealth(Progress peer)
    {
        bool isHealthy = peer.RecentlyActive
            && peer.State == ProgressState.Replicate
            && (peer.KeepsUp || peer.Match + (ulong)AppendEntriesMax >= _log.Last.Index);
        peer.HealthyChecks = isHealthy ? Math.Min(peer.HealthyChecks + 1, HealthyChecksMax) : 0;
        peer.PreferredChecks = peer.Priority > _config.Priority ? Math.Min(peer.PreferredChecks + 1, peer.HealthyChecks) : 0;
    }

    /// <summary>Transfers leadership if a voter of higher priority has been healthy for long enough.</summary>
    private void TransferToBetterVoter()
    {
        Progress? successor = BestVoter(static (core, peer) => peer.PreferredChecks >= core._healthyChecksNeeded);
        if (successor is null)
            return;
        // If the transfer fails, the voter wasn't as healthy as it seemed. The next transfer needs twice as many checks, so that proposals
        // aren't refused again and again.
        _healthyChecksNeeded = Math.Min(_healthyChecksNeeded * 2, HealthyChecksMax);
        successor.HealthyChecks = successor.PreferredChecks = 0;
        StartTransfer(successor.Id);
    }

    /// <summary>How many voters should campaign before this member if this leader fails.</summary>
    private int BetterVotersThan(Progress peer)
    {
        int better = 0;
        for (int i = 0; i < _progress.Count; i++)
        {
            Progress other = _progress[i];
            if (other.Id != _config.Self && other.Priority > peer.Priority && other.HealthyChecks > 0 && Members.IsVoter(other.Id))
                better++;
        }

        return better;
    }
}
