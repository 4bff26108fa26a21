namespace ReplicatedState.Consensus;

// After a clock stall (a stopped process, a suspended machine), a node doesn't know how old its information is. It discards everything that
// depends on a clock. It also receives before it acts: messages are still waiting, and a node that stood still must not depose a healthy
// leader.
public sealed partial class RaftCore
{
    private long _stalledAtMs;

    /// <summary>Whether a stall has set the election timer back since it was last started.</summary>
    private bool _hasExtendedWait;

    /// <summary>
    /// Reports that the node didn't run, or that its monotonic clock stood still. Call it with the new <see cref="Clock"/>, before any
    /// waiting message is handled.
    /// </summary>
    /// <remarks>
    /// Every stall voids the lease and the freshness of the state, however short it was.
    /// A stall of more than half of <see cref="CoreConfig.ElectionTicksMin"/> also affects leadership. A leader sends heartbeats at once,
    /// and its quorum has <see cref="CoreConfig.ElectionTicksMin"/> to answer them, counted from the first of several stalls. Any other
    /// node waits at least two heartbeat intervals before it campaigns, so that it hears a healthy leader first. It extends each wait
    /// only once.
    /// </remarks>
    /// <param name="missedTicks">The number of ticks that were missed, 0 or more. The core doesn't make up for them.</param>
    public void OnClockStall(int missedTicks)
    {
        if (_halted)
            return;
        _stalledAtMs = Clock.MonotonicMs;
        ForgetPromises();
        ForgetFreshness();
        if (missedTicks * 2L <= _config.ElectionTicksMin)
            return;
        Trace(TransitionKind.ClockStalled);
        if (_role != RaftRole.Leader)
        {
            // The timer is set back until two heartbeats before its end, and only once: on an overloaded machine that stalls again and
            // again, some node must still campaign.
            int latest = Math.Max(0, _electionTimeoutTicks - (2 * _config.HeartbeatTicks) - 1);
            if (_electionElapsed > latest && !_hasExtendedWait)
                (_electionElapsed, _hasExtendedWait) = (latest, true);
            return;
        }

        // Only once between two checks. They also abort transfers, so stalls must not put them off for ever.
        if (!_hasExtendedWait)
        {
            _hasExtendedWait = true;
            _electionElapsed = 0;
            for (int i = 0; i < _progress.Count; i++)
                _progress[i].RecentlyActive = false;
        }

        BroadcastHeartbeat();
    }
}
