namespace ReplicatedState.Consensus;

// The core measures time in ticks. It has an election timer, with which a leader checks its quorum, and a heartbeat timer.
public sealed partial class RaftCore
{
    private readonly ulong _termAtStart;
    private int _electionElapsed;
    private int _electionTimeoutTicks;
    private int _campaigns;
    private int _heartbeatElapsed;
    private int _abstainTicksLeft;
    private int _resignedTicksLeft;

    /// <summary>The election timeout in ticks, drawn anew for each wait. Scenarios may set it.</summary>
    internal int ElectionTimeoutTicks
    {
        get => _electionTimeoutTicks;
        set => _electionTimeoutTicks = value;
    }

    /// <summary>Whether a leader was heard from within the shortest election timeout. Always false without check-quorum.</summary>
    private bool IsLeaderFresh =>
        _config.CheckQuorum && !_leader.IsNone && _electionElapsed < _config.ElectionTicksMin;

    /// <summary>Reports that a tick has passed.</summary>
    public void Tick()
    {
        if (_halted)
            return;
        if (_abstainTicksLeft > 0)
            _abstainTicksLeft--;
        if (_resignedTicksLeft > 0)
            _resignedTicksLeft--;
        TickForwardedReads();
        _electionElapsed++;
        if (_role == RaftRole.Leader)
            TickLeader();
        else
            CampaignIfDue();
    }

    /// <summary>
    /// Shortens a follower's present election timeout, so that it probably campaigns before the other voters. It campaigns at once if that
    /// time has passed. Later timeouts are random again.
    /// </summary>
    /// <remarks>
    /// A node that knows no leader, and has seen no election since its start, waits only a heartbeat interval. That needs pre-vote and
    /// check-quorum: with them, the campaign can't depose a leader that the others hear.
    /// </remarks>
    public void HastenElection()
    {
        if (_halted || _role != RaftRole.Follower)
            return;

        // A voter whose ticks come later may still take the leader for alive, or still abstain. So the campaign waits one more tick.
        int earliest = Math.Max(_config.ElectionTicksMin, _abstainTicksLeft > 0 ? _config.AbstainTicks : 0);
        _electionTimeoutTicks = Math.Min(_electionTimeoutTicks, earliest + 1);
        if (_term == _termAtStart && _leader.IsNone && _abstainTicksLeft == 0 && _config is { PreVote: true, CheckQuorum: true })
        {
            // The timeout itself gets no shorter, because it applies again if a leader is heard meanwhile.
            _electionElapsed = Math.Max(_electionElapsed, _electionTimeoutTicks - _config.HeartbeatTicks);
        }

        CampaignIfDue();
    }

    /// <summary>Makes a leader's heartbeats due at the next tick, so that those of several groups can share a frame.</summary>
    public void AlignHeartbeats() => _heartbeatElapsed = _config.HeartbeatTicks;

    /// <summary>
    /// Sets a follower's election timer, for an executor that skips the ticks of an idle group and hears the leader in another way. Unlike
    /// a heartbeat, this gives the leader no promise for a lease. Does nothing on a node without a leader, or on the leader.
    /// </summary>
    /// <param name="ticks">How many ticks ago the leader was last heard, 0 or more.</param>
    public void ReportLeaderSilence(int ticks)
    {
        if (_role == RaftRole.Follower && !_leader.IsNone)
            _electionElapsed = ticks;
    }

    private void CampaignIfDue()
    {
        if (_electionElapsed >= _electionTimeoutTicks + PriorityDelayTicks
            && _config.MayCampaign
            && _abstainTicksLeft == 0
            && _resignedTicksLeft == 0
            && MayCampaign
            && !IsPromisedElsewhere(_config.Self))
            StartElection(leadershipTransfer: false);
    }

    private void TickLeader()
    {
        _heartbeatElapsed++;
        MeasureKeepingUp();
        if (_electionElapsed >= _config.ElectionTicksMin)
        {
            RestartWait();
            if (_config.CheckQuorum && !CheckQuorum())
                return;
            EndActivityWindows();
            if (!_transferTarget.IsNone)
            {
                AbortTransfer();
                StepDownIfRemoved();
                if (_role != RaftRole.Leader)
                    return;
                ContinueConfiguration();
            }
            else
            {
                TransferToBetterVoter();
            }

            if (!MayLead)
            {
                BecomeFollower(_term, RaftId.None);
                return;
            }
        }

        if (_heartbeatElapsed >= _config.HeartbeatTicks)
        {
            _heartbeatElapsed = 0;
            for (int i = 0; i < _progress.Count; i++)
                _progress[i].AllowProbe();
            BroadcastHeartbeat();
            ConfirmReads(); // the voters that a round waits for may have left
        }
    }

    /// <summary>Steps down if no quorum was heard from since the last check (dissertation 6.2). Returns false then.</summary>
    private bool CheckQuorum()
    {
        if (JointQuorum.Count(Members, new Activity(this)) == ElectionResult.Won)
            return true;
        Trace(TransitionKind.QuorumLost);
        BecomeFollower(_term, RaftId.None);
        return false;
    }

    /// <summary>Also without check-quorum: transfers of leadership and snapshots go only to members that answer.</summary>
    private void EndActivityWindows()
    {
        for (int i = 0; i < _progress.Count; i++)
        {
            CheckHealth(_progress[i]);
            _progress[i].EndActivityWindow();
        }
    }

    /// <summary>Starts the election timer again, with the same timeout.</summary>
    private void RestartWait() => (_electionElapsed, _hasExtendedWait) = (0, false);

    private void ResetElectionTimer()
    {
        RestartWait();
        _heartbeatElapsed = 0;
        _electionTimeoutTicks = _config.ElectionTicksMin + (int)_rng.Next((uint)(_config.ElectionTicksMax - _config.ElectionTicksMin + 1));
    }

    /// <summary>
    /// Shortens the election timeout for a candidate's first two campaigns. A candidate waits for votes, and these usually come soon.
    /// </summary>
    /// <remarks>
    /// A campaign may have no winner, because the votes were split or a voter had just heard from the leader. The first such campaign is
    /// repeated after a quarter to a half of <see cref="CoreConfig.ElectionTicksMin"/>, and the second after twice that. All later ones use
    /// the full election timeout, as in Raft: the network may be that slow.
    /// </remarks>
    private void ShortenCampaign()
    {
        const int QuickCampaigns = 2;
        if (_campaigns > QuickCampaigns)
            return;
        int shortest = Math.Max(1, (_config.ElectionTicksMin / 4) << (_campaigns - 1));
        _electionTimeoutTicks = shortest + (int)_rng.Next((uint)shortest + 1);
    }

    private readonly struct Activity(RaftCore core) : JointQuorum.IBallots
    {
        public bool? Of(RaftId voter) => voter == core._config.Self || core._progress.Find(voter) is { RecentlyActive: true };
    }
}
