namespace ReplicatedState.Consensus;

// Receives and sends messages. The term is checked first (Raft 5.1): a newer term makes any node a follower, and an older message gets a
// reply at most.
public sealed partial class RaftCore
{
    /// <summary>Handles a message of this group from another member.</summary>
    /// <exception cref="InvariantViolationException">
    /// The message proves that a safety property was violated. The node must stop.
    /// </exception>
    public void Step(in Message message)
    {
        if (_halted || message.To != _config.Self || message.From == _config.Self)
            return;
        Message m = message;
        if (_hasLostEntries)
        {
            ReplyWithoutLog(m);
            return;
        }

        if (IsRequestOfRemoved(m))
        {
            AnswerRemoved(m);
            return;
        }

        if (m.Term > _term && !EnterTermOf(m))
            return;
        if (m.Term < _term && m.Kind is not (MessageKind.ReadIndex or MessageKind.TransferRequest or MessageKind.Removed))
        {
            AnswerOldTerm(m);
            return;
        }

        Dispatch(m);
    }

    private void Dispatch(in Message m)
    {
        switch (m.Kind)
        {
            case MessageKind.PreVote:
            case MessageKind.Vote:
                OnVoteRequest(m);
                break;
            case MessageKind.PreVoteResponse:
            case MessageKind.VoteResponse:
                OnVoteResponse(m);
                break;
            case MessageKind.Append:
                FollowSender(m);
                OnAppend(m);
                break;
            case MessageKind.Heartbeat:
                FollowSender(m);
                OnHeartbeat(m);
                break;
            case MessageKind.Snapshot:
                FollowSender(m);
                break;
            case MessageKind.AppendResponse:
                OnAppendResponse(m);
                break;
            case MessageKind.HeartbeatResponse:
                OnHeartbeatResponse(m);
                break;
            case MessageKind.TimeoutNow:
                OnTimeoutNow(m);
                break;
            case MessageKind.ReadIndex:
                OnReadIndex(m);
                break;
            case MessageKind.ReadIndexResponse:
                OnReadIndexResponse(m);
                break;
            case MessageKind.TransferRequest:
                OnTransferRequest(m);
                break;
            case MessageKind.Removed:
                OnRemoved(m);
                break;
        }
    }

    /// <summary>Handles the newer term of a message. Returns false where the message must be ignored.</summary>
    private bool EnterTermOf(in Message m)
    {
        switch (m.Kind)
        {
            // Leader stickiness (dissertation 4.2.3): a node that hears a leader ignores vote requests. There are two exceptions: the
            // leader ordered the campaign, or the leader itself is the candidate, because it restarted and lost its leadership
            // (hashicorp/raft #605). A promise for a lease is checked separately, because it outlasts the knowledge of the leader.
            case MessageKind.PreVote or MessageKind.Vote when !m.LeadershipTransfer
                && ((IsLeaderFresh && m.From != _leader) || IsPromisedElsewhere(m.From)):
                return false;
            // A pre-vote names a term that hasn't started. A granted answer echoes that term.
            case MessageKind.PreVote:
            case MessageKind.PreVoteResponse when !m.Reject:
                return true;
            case MessageKind.Append or MessageKind.Heartbeat or MessageKind.Snapshot:
                BecomeFollower(m.Term, m.From);
                return true;
            default:
                BecomeFollower(m.Term, RaftId.None);
                return true;
        }
    }

    /// <summary>
    /// Replies to a message of an older term, so that the sender learns the current one. Appends and heartbeats are answered only where the
    /// sender might never learn it otherwise: with pre-votes or check-quorum (etcd 3c7359d), and where this node never requests the
    /// sender's vote.
    /// </summary>
    private void AnswerOldTerm(in Message m)
    {
        if (m.Kind is MessageKind.Append or MessageKind.Heartbeat)
        {
            if (IsDiskBehind && _durableHardState.Term != _term)
                return; // the next heartbeat asks again
            if (_config.CheckQuorum || _config.PreVote || !RequestsVoteOf(m.From))
                Send(new Message { Kind = MessageKind.AppendResponse, To = m.From });
        }
        else if (m.Kind == MessageKind.PreVote)
        {
            Send(new Message { Kind = MessageKind.PreVoteResponse, To = m.From, Reject = true });
        }
        else if (m.Kind == MessageKind.Vote && !RequestsVoteOf(m.From))
        {
            // Raft 5.1.
            Send(new Message { Kind = MessageKind.VoteResponse, To = m.From, Reject = true });
        }
    }

    /// <summary>
    /// Whether a campaign of this node sends that member a vote request, and with it the term. Where the configurations of two nodes
    /// differ, they may not request each other's votes. Even the leader may not be a voter in this node's.
    /// </summary>
    private bool RequestsVoteOf(RaftId member) => MayCampaign && Members.IsVoter(member);

    /// <summary>
    /// Follows the sender of an Append, heartbeat or snapshot. Only the leader of a term sends these, and a term has one leader (I1).
    /// </summary>
    private void FollowSender(in Message m)
    {
        Invariant.Holds(_role != RaftRole.Leader, "a term has at most one leader");
        if (_role != RaftRole.Follower)
            BecomeFollower(_term, m.From);
        RestartWait();
        _isRemoved = false;
        PromiseTo(m.From);
        SetLeader(m.From);
    }

    /// <summary>Sends a message at once, or after the disk has what the message states or implies (P2, P4).</summary>
    private void Send(Message message)
    {
        message.Group = _config.Group;
        message.From = _config.Self;
        if (message.Term == 0)
            message.Term = _term;
        if (IsDurable(message))
            _out.SendNow.Add(message);
        else if (!IsDiskBehind || message.Kind is not (MessageKind.HeartbeatResponse or MessageKind.ReadIndex))
            CurrentPersist().AfterDurable.Add(message);
    }

    private bool IsDurable(in Message message)
    {
        switch (message.Kind)
        {
            case MessageKind.Vote:
            case MessageKind.VoteResponse when !message.Reject:
                return _durableHardState.Term == _term && _durableHardState.Vote == _vote;
            case MessageKind.AppendResponse when !message.Reject:
                return _durableHardState.Term == _term && message.Log.Index <= _durable.Index;
            case MessageKind.PreVote:
                return true; // it names a term that may never start
            default:
                return _durableHardState.Term == _term;
        }
    }
}
