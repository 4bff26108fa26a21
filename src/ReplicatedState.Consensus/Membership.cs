namespace ReplicatedState.Consensus;

// Dissertation 4. A configuration entry holds the whole configuration. The latest one in the log is in force, from its append until its
// truncation, committed or not.
// Keeps I9: quorums of successive configurations intersect. The next configuration is appended only when the current one is committed, and
// it differs in one voter or is joint.
// Keeps I15: at most one configuration is uncommitted, and the log alone decides which one is in force.
public sealed partial class RaftCore
{
    /// <summary>
    /// True after a node with a longer log answered that this node is no member. No leader will bring this log up to date.
    /// </summary>
    private bool _isRemoved;

    /// <summary>
    /// True while members that the configuration in force removes still get entries: until it is committed, so that they learn of it. One
    /// that misses it, as under a new leader, learns of it from the answer to its vote request.
    /// </summary>
    private bool _hasDeparting;

    /// <summary>The index of the configuration in force: of the newest configuration entry in the log, committed or not.</summary>
    public ulong ConfigurationIndex => _configurations.CurrentIndex;

    /// <summary>
    /// Changes the members, if this node leads and the change is allowed. The new configuration is in force at once, and is committed like
    /// any other entry.
    /// </summary>
    /// <remarks>
    /// A new voter must be a learner that has caught up (<see cref="HasCaughtUp"/>).
    /// A joint configuration that was entered with <see cref="ConfigTransition.Auto"/> or <see cref="ConfigTransition.Joint"/> is left by
    /// this leader or a later one.
    /// A leader that removes itself replicates until the change is committed, without counting itself. Then it transfers leadership and
    /// steps down.
    /// </remarks>
    /// <param name="change">The new roles of the members.</param>
    /// <param name="expectedConfigIndex">
    /// The <see cref="ConfigurationIndex"/> that the change is based on. Of two changes that are based on the same one, the second is
    /// refused.
    /// </param>
    public ConfigResult ProposeConfig(in ConfigChange change, ulong expectedConfigIndex)
    {
        if (_halted || _role != RaftRole.Leader)
            return new ConfigResult(
                ConfigOutcome.NotLeader, _configurations.CurrentIndex, 0, _halted ? RaftId.None : _leader, ConfigRefusal.None);
        Configuration next = Members;
        ConfigRefusal refusal = RefusalNow(expectedConfigIndex);
        if (refusal == ConfigRefusal.None)
            refusal = Reconfiguration.Apply(Members, change, out next);
        if (refusal == ConfigRefusal.None)
            refusal = RefusalOf(next);
        if (refusal != ConfigRefusal.None)
            return new ConfigResult(ConfigOutcome.Refused, _configurations.CurrentIndex, 0, _leader, refusal);
        AppendConfiguration(next);
        return new ConfigResult(ConfigOutcome.Accepted, _configurations.CurrentIndex, _term, _leader, ConfigRefusal.None);
    }

    private bool IsConfigurationCommitted => _configurations.CurrentIndex <= _commit;

    /// <summary>
    /// Whether this node may campaign. A voter of the latest configuration in its log may. Until that configuration is committed, a voter
    /// of the previous one may, too: it may be the only node that has the latest configuration, and then no other node can win
    /// (dissertation 4.2.2). It requests the votes of the latest configuration, and doesn't count itself.
    /// </summary>
    private bool MayCampaign =>
        !_isRemoved && !_hasLostEntries && MayLead
        && (IsSelfVoter || (!IsConfigurationCommitted && _configurations.Previous is { } previous && previous.IsVoter(_config.Self)));

    private ConfigRefusal RefusalNow(ulong expectedConfigIndex)
    {
        if (expectedConfigIndex != _configurations.CurrentIndex)
            return ConfigRefusal.OutdatedIndex;
        if (!HasCommittedInTerm)
            return ConfigRefusal.NothingCommittedInTerm;
        if (!IsConfigurationCommitted)
            return ConfigRefusal.PreviousUncommitted;
        return _transferTarget.IsNone ? ConfigRefusal.None : ConfigRefusal.LeadershipTransfer;
    }

    private ConfigRefusal RefusalOf(Configuration next)
    {
        if (next == Members)
            return ConfigRefusal.NothingToChange;
        foreach (RaftId voter in next.Voters)
        {
            if (!Members.IsVoter(voter) && !_config.MayAddVotersUnseen && !HasCaughtUp(voter))
                return ConfigRefusal.NotCaughtUp;
        }

        return ConfigRefusal.None;
    }

    /// <summary>
    /// Whether this node leads and the learner may become a voter. A voter that lacks the log enlarges every quorum without helping to
    /// reach it (etcd #11640, #15097).
    /// </summary>
    public bool HasCaughtUp(RaftId learner) =>
        _progress.Find(learner) is { Match: > 0, WasHeardFrom: true, HasLostEntries: false } peer
        && (peer.KeepsUp || _log.Last.Index - peer.Match <= (ulong)_config.CaughtUpEntriesMax);

    private void AppendConfiguration(Configuration next)
    {
        Invariant.Holds(IsConfigurationCommitted, "at most one configuration is uncommitted");
        AppendOwn(EntryKind.Config, Payload.Of(ConfigurationCodec.Encode(next)));
        BroadcastAppend();
        // A smaller quorum may have the entries that the larger one still waited for.
        if (TryCommit())
            BroadcastAppend();
    }

    private void OnConfigurationChanged()
    {
        Invariant.Holds(_role is RaftRole.Follower or RaftRole.Leader, "a candidate's configuration doesn't change while it counts votes");
        TrackMembers();
        if (_role == RaftRole.Leader)
            ConfirmReads(); // they may have waited for a node that is no longer a voter
        _out.ConfigurationChanged = Members;
        Trace(TransitionKind.ConfigurationChanged, default, new LogPosition(_configurations.CurrentIndex, _term));
    }

    private void TrackMembers()
    {
        Configuration? departing = IsConfigurationCommitted ? null : _configurations.Previous;
        _hasDeparting = departing is not null;
        _progress.SetMembers(
            departing is null ? Members.Members() : [.. Members.Members().Union(departing.Members())], _log.Last.Index + 1);
    }

    /// <summary>Takes the next step of a membership change. Called when this leader or a learner has made progress.</summary>
    private void ContinueConfiguration()
    {
        bool isDue = _hasDeparting || Members.IsJoint || !Members.AutoPromote.IsEmpty || !IsSelfVoter;
        if (!isDue || _role != RaftRole.Leader || !IsConfigurationCommitted || !HasCommittedInTerm)
            return;
        if (_hasDeparting)
            TrackMembers();
        if (!_transferTarget.IsNone)
            return; // the next leader has this log, and continues by itself
        if (Members.IsJoint)
            LeaveJoint();
        else if (!IsSelfVoter)
            TransferAfterRemoval();
        else
            PromoteCaughtUp();
    }

    /// <summary>
    /// Leaves the joint configuration. This is appended once: after it, the configuration in force isn't joint (etcd bd3c759).
    /// </summary>
    private void LeaveJoint()
    {
        if (!Members.AutoLeave)
            return;
        ConfigRefusal refusal = Reconfiguration.LeaveJoint(Members, out Configuration next);
        Invariant.Holds(refusal == ConfigRefusal.None, "a joint configuration can be left");
        AppendConfiguration(next);
    }

    private void PromoteCaughtUp()
    {
        foreach (RaftId learner in Members.AutoPromote)
        {
            if (!HasCaughtUp(learner))
                continue;
            ConfigRefusal refusal = Reconfiguration.Simple(Members, ConfigChange.Promote(learner).Members, out Configuration next);
            Invariant.Holds(refusal == ConfigRefusal.None, "a learner can become a voter in one step");
            AppendConfiguration(next);
            return; // one at a time; the others follow when this one is committed
        }
    }

    /// <summary>
    /// Transfers leadership when the removal of this leader as a voter is committed. The target is the live voter with the longest log
    /// (dissertation 4.2.2).
    /// </summary>
    private void TransferAfterRemoval()
    {
        Progress? best = null;
        foreach (RaftId voter in Members.Voters)
        {
            if (_progress.Find(voter) is { } peer
                && (best is null || (peer.WasHeardFrom, peer.Match).CompareTo((best.WasHeardFrom, best.Match)) > 0))
                best = peer;
        }

        Invariant.Holds(best is not null, "a committed configuration has voters");
        StartTransfer(best.Id);
    }

    /// <summary>
    /// Steps down if this leader is no voter any more and that is committed. Called after TimeoutNow was sent, or when the transfer was
    /// aborted.
    /// </summary>
    private void StepDownIfRemoved()
    {
        if (_role == RaftRole.Leader && !IsSelfVoter && IsConfigurationCommitted)
            BecomeFollower(_term, RaftId.None);
    }

    /// <summary>Whether a vote request comes from a node that was removed and doesn't know it.</summary>
    /// <remarks>
    /// Vote requests are judged by term and log, never by membership; otherwise, a joint change would cost availability. A candidate with a
    /// longer log may have a configuration that contains it. This method matches only candidates whose log isn't ahead. Such a log is
    /// either behind, and the request would be refused, or equal to this one, and also says that the candidate is no member. That
    /// configuration is committed, so the answer only makes the candidate stop asking.
    /// </remarks>
    private bool IsRequestOfRemoved(in Message m) =>
        m.Kind is MessageKind.PreVote or MessageKind.Vote
        && IsConfigurationCommitted
        && !Members.IsMember(m.From)
        && m.Log.IsNotAheadOf(_log.Last);

    private LogPosition CommittedPosition => new(_commit, _log.TermAt(_commit));

    private void AnswerRemoved(in Message m) => Send(new Message { Kind = MessageKind.Removed, To = m.From, Log = CommittedPosition });

    private void OnRemoved(in Message m)
    {
        if (_role == RaftRole.Leader)
            return;
        if (_log.Holds(m.Log))
            // These entries contain this node's removal, or a later change that added it again.
            CommitThrough(m.Log.Index);
        else if (!m.Log.IsNotAheadOf(_log.Last))
            // This node lacks committed entries, so it can't win an election until a leader sends them.
            _isRemoved = true;
        if (MayCampaign)
            return;
        Trace(TransitionKind.Removed, m.From, m.Log);
        if (_role != RaftRole.Follower)
            BecomeFollower(_term, RaftId.None);
    }
}
