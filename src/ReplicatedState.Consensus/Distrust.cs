namespace ReplicatedState.Consensus;

// A member can be reachable and still not be trusted, for one of two reasons:
// - Its state machine has diverged. The executor detects that, and forbids it to lead. The member still votes and stores entries.
// - Its disk holds less than the member acknowledged: the disk was restored from a backup, or reported a sync that it hadn't done. Nothing
//   that the member said about its disk counts any more. So it reports the loss, and sends nothing else.
//
// The leader detects the second case. Each heartbeat names the last index that its receiver acknowledged in the leader's term. Within that
// term, the receiver never truncates entries that this leader has, and a snapshot that replaces its log reaches further. So its log must
// reach that index, even if messages were late, duplicated or reordered. If it doesn't, the receiver has lost entries. The leader of
// another term doesn't know these acknowledgements.
public sealed partial class RaftCore
{
    private bool _hasLostEntries;

    /// <summary>
    /// Whether this node may lead; set by <see cref="AllowLeading"/>. Where false, the node votes and stores entries, but doesn't campaign,
    /// not even when the leader tells it to, and gives up leadership.
    /// </summary>
    public bool MayLead { get; private set; } = true;

    /// <summary>
    /// Allows or forbids this node to lead. A leader that is no longer allowed to lead steps down after at most an election timeout. Until
    /// then, it can transfer leadership (<see cref="TransferLeadership"/>).
    /// </summary>
    public void AllowLeading(bool allowed)
    {
        MayLead = allowed;
        if (!allowed && _role is RaftRole.PreCandidate or RaftRole.Candidate)
            BecomeFollower(_term, RaftId.None);
    }

    /// <summary>Whether the log still reaches the last index that this node acknowledged to the sender.</summary>
    private bool HoldsAcknowledgedEntries(in Message heartbeat)
    {
        if (heartbeat.Match <= _log.Last.Index)
            return true;
        _hasLostEntries = true;
        _out.LostEntries = new LostEntries(heartbeat.From, heartbeat.Match, _log.Last.Index);
        Trace(TransitionKind.EntriesLost, _config.Self, _log.Last);
        return false;
    }

    /// <summary>
    /// Answers heartbeats of the current term with a rejection, so that the leader stops counting this node. The node grants no vote,
    /// appends no entries and acknowledges nothing.
    /// </summary>
    private void ReplyWithoutLog(in Message m)
    {
        if (m.Kind == MessageKind.Heartbeat && m.Term == _term)
            Send(new Message { Kind = MessageKind.HeartbeatResponse, To = m.From, Reject = true, Log = _log.Last });
    }

    /// <summary>Handles a member's report that it holds less than it acknowledged.</summary>
    private void OnEntriesLost(Progress peer, in Message m)
    {
        if (peer.HasLostEntries || m.Log.Index >= peer.Match)
            return;
        peer.MarkEntriesLost(++_readRound);
        Trace(TransitionKind.EntriesLost, peer.Id, m.Log);
    }

    /// <summary>
    /// Whether a member that reported lost entries has them after all. It does if it accepts a heartbeat that was sent after the report.
    /// Then the report came from a copy of the member's data directory, and the original is back. The leader starts over with a probe of
    /// its log.
    /// </summary>
    /// <remarks>The answer to an earlier heartbeat proves nothing.</remarks>
    private static bool HasRecoveredEntries(Progress peer, in Message m)
    {
        if (m.ReadRound < peer.LostInRound)
            return false;
        peer.Reset(next: peer.Match + 1, match: 0);
        return true;
    }
}
