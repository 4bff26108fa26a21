using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

// Confirmed queries at a follower that stores no entries: it was removed, waits for a snapshot, has lost its lane for entries, or its disk
// hangs.
internal sealed partial class PendingReads
{
    private (ulong Commit, long SinceMs)? _stall;

    /// <summary>Sends queries to the leader if they need more entries, and none became applicable for an election timeout.</summary>
    public void RedirectStalled(RaftCore core, long nowMs)
    {
        if (_asked.Count == 0 || core.Role == RaftRole.Leader)
        {
            _stall = null;
            return;
        }

        // Only entries that are durable here are applied.
        ulong commit = Math.Min(core.Status.HardState.Commit, core.Status.Durable.Index);
        if (!HasBeyond(commit))
            _stall = null;
        else if (_stall?.Commit != commit)
            _stall = (commit, nowMs);
        else if (nowMs - _stall.Value.SinceMs >= node.Options.Raft.ElectionTimeoutMaxMs)
            RedirectBeyond(commit);
    }

    private static bool IsBeyond(ReadBatch batch, ulong commit) => batch.Confirmed is not null && !batch.IsReady(commit);

    private bool HasBeyond(ulong commit)
    {
        foreach (ReadBatch batch in _asked)
        {
            if (IsBeyond(batch, commit))
                return true;
        }

        return false;
    }

    /// <summary>Watches stay: a backup or a migration's trial waits with one for this node's own state.</summary>
    private void RedirectBeyond(ulong commit)
    {
        for (int at = _asked.Count - 1; at >= 0; at--)
        {
            ReadBatch batch = _asked[at];
            if (!IsBeyond(batch, commit))
                continue;
            for (int i = batch.Queries.Count - 1; i >= 0; i--)
            {
                if (batch.Queries[i] is not { Kind: RequestKind.Query } query)
                    continue;
                batch.Queries.RemoveAt(i);
                completions.NotLeader(query);
            }

            if (batch.Queries.Count == 0)
                Drop(batch);
        }

        _stall = null;
    }
}
