namespace ReplicatedState.Consensus;

// Raft 7: a member gets a snapshot when the log no longer holds its next entry. The executor transfers the bytes; this file handles the
// effects on the log.
public sealed partial class RaftCore
{
    /// <summary>Reports that a snapshot from a leader was received, verified and durably written to a separate file.</summary>
    /// <remarks>
    /// If the snapshot is still needed, the next <see cref="Effects.Persist"/> carries it. When that operation is durable, the executor
    /// replaces the state machine's state, and calls <see cref="OnApplied"/> with the snapshot's index.
    /// </remarks>
    /// <param name="from">The sender, which gets the acknowledgement.</param>
    /// <param name="snapshot">The snapshot's metadata.</param>
    /// <returns>False where the snapshot is outdated, or where this node isn't a follower: delete the file.</returns>
    /// <exception cref="InvariantViolationException">The snapshot contradicts what is committed on this node.</exception>
    public bool OnSnapshotReceived(RaftId from, SnapshotMeta snapshot)
    {
        if (_halted || _role != RaftRole.Follower)
            return false;
        if (snapshot.Index <= _commit)
        {
            Invariant.Holds(
                !_log.TryTermAt(snapshot.Index, out ulong term) || term == snapshot.Term,
                "the term of a received snapshot is that of the committed entry at its index");
            Acknowledge(from, _commit);
            return false;
        }

        if (_log.Holds(snapshot.Position))
        {
            // The log has every entry that the snapshot covers. The snapshot proves only that they are committed.
            CommitThrough(snapshot.Index);
            Acknowledge(from, snapshot.Index);
            return false;
        }

        if (snapshot.Term > _term)
            BecomeFollower(snapshot.Term, RaftId.None); // the snapshot proves that this term has started
        _log.ResetTo(snapshot);
        _configurations.ResetTo(snapshot);
        _durable = default; // the new log is durable only when its persist operation is
        _commit = snapshot.Index;
        _applyHanded = snapshot.Index;
        _uncommitted.Clear();
        _unapplied.Clear();
        _uncommittedBytes = _unappliedBytes = 0;
        OnConfigurationChanged();
        Trace(TransitionKind.SnapshotInstalled, from, snapshot.Position);
        Acknowledge(from, snapshot.Index);
        return true;
    }

    /// <summary>Reports that a snapshot has reached a follower, or that the transfer failed.</summary>
    public void ReportSnapshot(RaftId to, bool ok)
    {
        if (_halted || _role != RaftRole.Leader || _progress.Find(to) is not { State: ProgressState.Snapshot } peer)
            return;
        if (!ok)
            peer.ForgetPendingSnapshot();
        peer.BecomeProbe();
        // The follower's next answer tells what it has. Until then nothing is sent.
        peer.AwaitAnswer();
    }

    /// <summary>Reports that the log was compacted: <see cref="ILogReader.FirstIndex"/> has moved.</summary>
    public void OnCompacted()
    {
        // The executor has compacted the log that a received snapshot is about to replace.
        if (_log.IsReplacementPending)
            return;
        Invariant.Holds(_log.FirstIndex <= _applied + 1, "only applied entries are compacted");
        _configurations.ForgetBelow(_log.Base.Index);
    }

    private bool SendSnapshot(Progress peer)
    {
        // A member that doesn't answer couldn't receive the snapshot.
        if (!peer.RecentlyActive)
            return false;
        SnapshotMeta snapshot = _log.Snapshot;
        Invariant.Holds(snapshot.Index >= _log.Base.Index, "the snapshot covers all compacted entries");
        peer.BecomeSnapshot(snapshot.Index);
        _out.SnapshotNeeds.Add(new SnapshotNeed(peer.Id, _log.Base.Index));
        Trace(TransitionKind.SnapshotNeeded, peer.Id, snapshot.Position);
        return true;
    }
}
