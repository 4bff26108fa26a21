namespace ReplicatedState.Consensus;

// Raft 5.2 and 5.4.1: a node grants one vote a term, to a candidate whose log is at least as up to date as its own. Dissertation 9.6:
// before a candidate starts a new term, it asks in a pre-vote whether it would win.
// Keeps I1: at most one leader a term. A vote counts only after it is on the voter's disk, also a candidate's vote for itself.
public sealed partial class RaftCore
{
    private readonly Dictionary<RaftId, bool> _ballots = [];

    /// <summary>
    /// Starts a campaign now. Ignored on a node that may not campaign, and while its promise to a leader holds
    /// (<see cref="CoreConfig.LeasePromiseMs"/>) or, after a restart, may hold (<see cref="CoreConfig.AbstainTicks"/>).
    /// </summary>
    public void Campaign()
    {
        if (!_halted && _role != RaftRole.Leader && MayCampaign && _abstainTicksLeft <= 0 && !IsPromisedElsewhere(_config.Self))
            StartElection(leadershipTransfer: false);
    }

    /// <summary>
    /// Forgets the known leader, so that the node may vote at once; for scenarios. Does nothing on a leader, or while leases are on: a
    /// lease relies on followers that don't forget.
    /// </summary>
    public void ForgetLeader()
    {
        if (!_halted && !LeasesOn && _role == RaftRole.Follower)
            SetLeader(RaftId.None);
    }

    private void StartElection(bool leadershipTransfer)
    {
        _betterVoters = 0; // better voters get one head start
        _campaigns++;
        // A campaign that the leader ordered needs no pre-vote.
        if (_config.PreVote && !leadershipTransfer)
            BecomePreCandidate();
        else
            BecomeCandidate(leadershipTransfer);
    }

    private void BecomePreCandidate()
    {
        // A pre-vote changes neither term nor vote, so it has no effect on other nodes.
        ResetElectionTimer();
        ShortenCampaign();
        _role = RaftRole.PreCandidate;
        _ballots.Clear();
        SetLeader(RaftId.None);
        Trace(TransitionKind.BecamePreCandidate);
        RequestVotes(MessageKind.PreVote, _term + 1, leadershipTransfer: false);
        CountBallot(_config.Self, granted: true);
    }

    private void BecomeCandidate(bool leadershipTransfer)
    {
        EnterTerm(_term + 1);
        ShortenCampaign();
        _role = RaftRole.Candidate;
        _vote = _config.Self;
        Trace(TransitionKind.BecameCandidate);
        RequestVotes(MessageKind.Vote, _term, leadershipTransfer);
        // OnOwnVoteDurable counts this node's own vote.
    }

    private void RequestVotes(MessageKind kind, ulong term, bool leadershipTransfer)
    {
        foreach (RaftId member in Members.Members())
        {
            if (member == _config.Self || !Members.IsVoter(member))
                continue;
            Send(new Message
            {
                Kind = kind,
                To = member,
                Term = term,
                Log = _log.Last,
                Commit = _commit,
                LeadershipTransfer = leadershipTransfer
            });
        }
    }

    private void OnVoteRequest(in Message m)
    {
        bool isPreVote = m.Kind == MessageKind.PreVote;
        bool mayVote = _vote == m.From || (_vote.IsNone && _leader.IsNone) || (isPreVote && m.Term > _term);
        bool isUpToDate = _log.Last.IsNotAheadOf(m.Log);
        if (!isUpToDate)
            // The better voter that this node waits for may be this candidate, which can't win. Its campaigns would restart this node's
            // timer again and again.
            _betterVoters = 0;
        // Another message may have raised the term, so that this request wasn't ignored on arrival.
        bool isPromised = !m.LeadershipTransfer && IsPromisedElsewhere(m.From);
        bool granted = mayVote && isUpToDate && !isPromised && (_abstainTicksLeft == 0 || m.LeadershipTransfer);
        MessageKind answer = isPreVote ? MessageKind.PreVoteResponse : MessageKind.VoteResponse;
        if (!granted)
        {
            Trace(TransitionKind.VoteRefused, m.From, m.Log);
            Send(new Message { Kind = answer, To = m.From, Reject = true, WallClockMs = Clock.WallMs });
            return;
        }

        if (!isPreVote)
        {
            RestartWait();
            _vote = m.From;
            Trace(TransitionKind.VoteGranted, m.From, m.Log);
        }

        // A granted pre-vote is answered with the term of the request, so that the candidate can tell the rounds apart.
        Send(new Message { Kind = answer, To = m.From, Term = m.Term, WallClockMs = Clock.WallMs });
    }

    private void OnVoteResponse(in Message m)
    {
        RaftRole asking = m.Kind == MessageKind.PreVoteResponse ? RaftRole.PreCandidate : RaftRole.Candidate;
        if (_role != asking || !Members.IsVoter(m.From))
            return;
        // A grant counts only if it names the term of this round. Grants of earlier rounds are ignored (openraft 511f33c7).
        if (!m.Reject && m.Term != (asking == RaftRole.PreCandidate ? _term + 1 : _term))
            return;
        if (_progress.Find(m.From) is { } peer && m.WallClockMs != 0)
            peer.ReportedClock = Clock with { WallMs = m.WallClockMs };
        CountBallot(m.From, !m.Reject);
    }

    private void OnOwnVoteDurable()
    {
        if (_role == RaftRole.Candidate && _durableHardState.Term == _term && !_ballots.ContainsKey(_config.Self))
            CountBallot(_config.Self, granted: true);
    }

    private void CountBallot(RaftId voter, bool granted)
    {
        _ballots.TryAdd(voter, granted);
        switch (JointQuorum.Count(Members, new Ballots(_ballots)))
        {
            case ElectionResult.Won when _role == RaftRole.PreCandidate:
                BecomeCandidate(leadershipTransfer: false);
                break;
            case ElectionResult.Won when _durableHardState.Term == _term:
                BecomeLeader();
                break;
            case ElectionResult.Won:
                break; // the other votes came before this node's own was durable: OnOwnVoteDurable counts again
            case ElectionResult.Lost:
                BecomeFollower(_term, RaftId.None);
                break;
        }
    }

    private void BecomeFollower(ulong term, RaftId leader)
    {
        bool wasLeader = _role == RaftRole.Leader;
        if (term > _term)
            EnterTerm(term);
        else
            ResetForRole();
        _role = RaftRole.Follower;
        SetLeader(leader);
        if (wasLeader)
            FailReads();
        Trace(TransitionKind.BecameFollower, leader);
    }

    private void BecomeLeader()
    {
        Invariant.Holds(_role == RaftRole.Candidate, "only a candidate becomes leader");
        Invariant.Holds(_durableHardState.Term == _term, "a leader's term is durable before it leads");
        ResetForRole();
        _role = RaftRole.Leader;
        SetLeader(_config.Self);
        StartReplication();
        Trace(TransitionKind.BecameLeader, _config.Self, _log.Last);
        AppendOwn(EntryKind.NoOp, Payload.Empty);
        BroadcastAppend();
    }

    private void EnterTerm(ulong term)
    {
        Invariant.Holds(term > _term, "terms only grow");
        _term = term;
        _vote = RaftId.None;
        _hasSentTimeoutNow = false;
        ResetForRole();
        SetLeader(RaftId.None);
    }

    private void ResetForRole()
    {
        ResetElectionTimer();
        _ballots.Clear();
        _transferTarget = RaftId.None;
        ForgetUncommitted();
    }

    private void SetLeader(RaftId leader)
    {
        if (_leader == leader)
            return;
        _leader = leader;
        if (!leader.IsNone)
            _campaigns = 0;
        FailForwardedReads();
    }

    private readonly struct Ballots(Dictionary<RaftId, bool> ballots) : JointQuorum.IBallots
    {
        public bool? Of(RaftId voter) => ballots.TryGetValue(voter, out bool granted) ? granted : null;
    }
}
