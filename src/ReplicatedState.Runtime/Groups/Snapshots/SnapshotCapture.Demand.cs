using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Groups;

// Snapshots that are needed before they are due: a member waits for one, or the newest file is lost.
internal sealed partial class SnapshotCapture
{
    /// <summary>
    /// Sends this leader's state to a member in quarantine: the newest snapshot if it reaches far enough, otherwise one that is taken for
    /// it. That one waits only briefly for its confirmation, because the other voters may be down or in quarantine themselves.
    /// </summary>
    public void Provide(RaftId member, ulong atLeast)
    {
        if (log.Snapshot.Index >= atLeast)
            files.Send(mail, member, log.Snapshot, atLeast);
        else
            Hasten(atLeast);
    }

    /// <summary>
    /// The file of the snapshot at an index is damaged or missing. The state is written again, under the same name if nothing was applied
    /// since: a member that waits for it may be needed to commit anything.
    /// </summary>
    public void OnFileLost(ulong index)
    {
        if (index != log.Snapshot.Index)
            return; // a newer one has replaced it
        if (_lostIndex != index)
            node.Log.SnapshotLost(group.Id, group.Name, index);
        _lostIndex = index;
        Hasten(index);
    }

    /// <summary>The file was lost at the start, and the whole log is applied instead.</summary>
    public void OnReplayed()
    {
        confirmation.OnReplayed();
        OnFileLost(log.Snapshot.Index);
    }

    /// <summary>Takes a snapshot that a member waits for, or limits its wait for a confirmation.</summary>
    private void Hasten(ulong atLeast)
    {
        if (_saved is not null)
            _providedByMs = Math.Min(_providedByMs, core.Clock.MonotonicMs + (2L * node.Options.Raft.ElectionTimeoutMaxMs));
        else if (machine.Applied >= atLeast)
            TryRequest();
    }
}
