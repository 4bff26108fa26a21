namespace ReplicatedState.Consensus;

// Dissertation 3.10: the leader stops accepting proposals, brings the target up to date, and tells it to campaign at once. The transfer is
// aborted after an election timeout.
public sealed partial class RaftCore
{
    private RaftId _transferTarget;

    /// <summary>
    /// Transfers leadership to a voter. A follower forwards the request to the leader. The transfer has succeeded when
    /// <see cref="Effects.SoftState"/> names the new leader.
    /// </summary>
    public void TransferLeadership(RaftId target)
    {
        if (_halted)
            return;
        if (_role == RaftRole.Leader)
            StartTransfer(target);
        else if (!_leader.IsNone)
            Send(new Message { Kind = MessageKind.TransferRequest, To = _leader, Read = new ReadContext(target, 0, 0) });
    }

    /// <summary>Ends a transfer before its timeout, as when the target is known to be gone. Does nothing without one.</summary>
    public void CancelTransfer()
    {
        if (!_halted && !_transferTarget.IsNone)
            AbortTransfer();
    }

    private void OnTransferRequest(in Message m)
    {
        if (_role == RaftRole.Leader && Members.IsMember(m.From))
            StartTransfer(m.Read.Origin);
        else if (_role != RaftRole.Leader && !_leader.IsNone && _leader != m.From)
            Send(new Message { Kind = MessageKind.TransferRequest, To = _leader, Read = m.Read });
    }

    private void StartTransfer(RaftId target)
    {
        if (target == _config.Self
            || target == _transferTarget
            || !Members.Voters.Contains(target)
            || _progress.Find(target) is not { HasLostEntries: false } peer)
            return; // a member that lost entries ignores TimeoutNow, and proposals would be refused until the timeout
        if (!_transferTarget.IsNone)
            AbortTransfer();
        _electionElapsed = 0; // the transfer has one election timeout
        _transferTarget = target;
        Trace(TransitionKind.TransferStarted, target, _log.Last);
        if (peer.Match == _log.Last.Index)
            CompleteTransfer(target);
        else
            SendAppend(peer, evenIfEmpty: true);
    }

    private void CompleteTransfer(RaftId target)
    {
        SendTimeoutNow(target);
        StepDownIfRemoved();
    }

    private void SendTimeoutNow(RaftId target)
    {
        // However the transfer ends, this message may still win an election at any later moment of the term. So the term has no lease from
        // now on.
        _hasSentTimeoutNow = true;
        Send(new Message { Kind = MessageKind.TimeoutNow, To = target });
    }

    private void OnTimeoutNow(in Message m)
    {
        // A restarted node needn't abstain: the sender has given up its lease, and those of earlier terms ended before it was elected.
        if (_role != RaftRole.Follower || !MayCampaign)
            return;
        StartElection(leadershipTransfer: true);
    }

    private void AbortTransfer()
    {
        Trace(TransitionKind.TransferAborted, _transferTarget);
        _transferTarget = RaftId.None;
    }
}
