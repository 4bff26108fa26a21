using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Watches for a leader whose heartbeats are answered while its entries aren't. No election ends that.</summary>
/// <remarks>
/// With slow links or disks no other leader would do better, so the leader only warns. Those break no connection: if the one for entries
/// breaks while heartbeats pass, large packets are lost, and the leader resigns. A transfer would need the entries to arrive.
/// </remarks>
internal sealed class CommitWatch(NodeContext node, ClusterGroup group, RaftCore core, PeerRegistry peers)
{
    private const int ElectionTimeouts = 3;
    private const long WaiverMs = 10 * 60_000;
    private ulong _commit;
    private long _lookedAtMs;
    private long _sinceMs;
    private long _brokenSinceMs;
    private long _starvedSinceMs;
    private bool _hasWarned;
    private long _waivesUntilMs = long.MinValue;

    /// <summary>Whether this node resigned so recently that its priority must not bring leadership back.</summary>
    public bool HasResigned(long nowMs) => nowMs < _waivesUntilMs;

    /// <summary>Warns once for each standstill, and resigns if entries are lost.</summary>
    public void Look(long nowMs)
    {
        if (!node.IsStarved)
            _starvedSinceMs = nowMs;
        CoreStatus status = core.Status;
        int timeoutMs = node.Options.Raft.ElectionTimeoutMaxMs;

        // A pause of this process says nothing about the followers.
        bool wasPaused = nowMs - _lookedAtMs >= timeoutMs;
        _lookedAtMs = nowMs;
        if (wasPaused || status.Role != RaftRole.Leader || status.HardState.Commit != _commit || status.Durable.Index <= _commit)
        {
            (_commit, _sinceMs, _brokenSinceMs, _hasWarned) = (status.HardState.Commit, nowMs, nowMs, false);
            return;
        }

        Peer? broken = WithBrokenEntryLane(status.Configuration);
        if (broken is null)
            _brokenSinceMs = nowMs;
        if (nowMs - _sinceMs < ElectionTimeouts * timeoutMs)
            return;
        if (!_hasWarned)
            node.Log.CommitStandsStill(group.Id, group.Name, nowMs - _sinceMs);
        _hasWarned = true;

        // A node that stops breaks the lane too, but answers no heartbeat an election timeout later.
        if (broken is not null && nowMs - _brokenSinceMs >= timeoutMs && core.ProgressOf(broken.Id) is { RecentlyActive: true })
            node.Log.Resigning(group.Id, group.Name, broken.Name);
        else if (nowMs - _starvedSinceMs >= timeoutMs && AwaitingEntries(status.Configuration) is { } waiting)
            node.Log.ResigningStarved(group.Id, group.Name, waiting.Name);
        else
            return;
        _waivesUntilMs = nowMs + WaiverMs;
        core.Resign();
    }

    /// <summary>
    /// A voter that answers, and lacks the next entry. A starved pool neither ends a long write nor notices a broken lane.
    /// </summary>
    private Peer? AwaitingEntries(Configuration members) => members.Voters
        .Where(voter => core.ProgressOf(voter) is { RecentlyActive: true } progress && progress.Match <= _commit)
        .Select(peers.Find)
        .FirstOrDefault(static peer => peer is not null);

    /// <summary>A connected voter that lacks the next entry, and whose lane for entries broke during this standstill.</summary>
    private Peer? WithBrokenEntryLane(Configuration members)
    {
        foreach (RaftId voter in members.Voters)
        {
            if (peers.Find(voter) is { IsConnected: true } peer
                && peer.EntryLaneBrokeAtMs >= _sinceMs
                && core.ProgressOf(voter)?.Match <= _commit)
                return peer;
        }

        return null;
    }
}
