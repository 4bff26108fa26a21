using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Space;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Removes the part of the log that a snapshot covers, except for what followers still need.</summary>
internal sealed class LogCompaction(
    NodeContext node,
    ClusterGroup group,
    RaftCore core,
    GroupLog log,
    MemberReports reports,
    PeerRegistry peers,
    SnapshotBacklog backlog,
    DiskSpace space,
    GroupStorage storage)
{
    /// <summary>
    /// Slow followers delay compaction until the log is this many times longer than configured, and larger than the snapshot. Then they
    /// get a snapshot instead.
    /// </summary>
    private const ulong HeldBackTimesMax = 8;

    /// <summary>The entries behind a snapshot that was sent may be this many times larger than it. Another would take as long.</summary>
    private const ulong RecipientTimesMax = 4;

    private const long UrgentIntervalMs = 1000;

    /// <summary>The members that were sent a snapshot, until they have passed the newest one.</summary>
    private readonly HashSet<RaftId> _recipients = [];

    private long _lastMs;
    private long? _lastTrailing;
    private bool _isHeldForRestart;
    private bool _isPostponed;
    private bool _isOrderPostponed;
    private ulong? _unreadable;

    private ulong LongestLog =>
        Math.Max(1, (ulong)node.Options.Raft.TrailingLogs + (ulong)node.Options.Raft.SnapshotThreshold) * HeldBackTimesMax;

    /// <summary>The log is replayed in place of the snapshot at an index, so it stays until there is a newer one.</summary>
    public void OnUnreadable(ulong snapshotIndex) => _unreadable = snapshotIndex;

    /// <summary>
    /// A replica that keeps diverging takes no snapshot of its own. It keeps a long log, because it may send only entries to a voter that
    /// lags, and that voter may be the only one that can lead.
    /// </summary>
    public void OnReinstalled(ulong snapshotIndex) => CompactBehind(snapshotIndex - Math.Min(snapshotIndex, LongestLog));

    /// <summary>A member is sent the newest snapshot.</summary>
    public void OnSending(RaftId member) => _recipients.Add(member);

    /// <summary>
    /// Compacts the log again after a while, because followers that needed its oldest entries may have caught up. Also does so at the start
    /// and when <c>raft.trailing_logs</c> changes: a quiet group may take no further snapshot.
    /// </summary>
    public void RepeatIfDue(long nowMs)
    {
        // All groups count on the same free space when they keep entries for a member that is down.
        bool isUrgent = space.IsLow || (_isHeldForRestart && HeldForRestart() == 0);
        long interval = isUrgent ? UrgentIntervalMs : node.Options.Advanced.CompactionIntervalMs;
        if (_isPostponed || _lastTrailing != node.Options.Raft.TrailingLogs || (interval > 0 && nowMs - _lastMs >= interval))
            CompactBehind(log.Snapshot.Index, _isOrderPostponed);
    }

    /// <summary>Compacts the log behind a durable snapshot.</summary>
    /// <param name="snapshotIndex">The last entry that the snapshot covers.</param>
    /// <param name="isOrdered">Whether an operator requested the snapshot.</param>
    public void CompactBehind(ulong snapshotIndex, bool isOrdered = false)
    {
        (_lastMs, _lastTrailing) = (core.Clock.MonotonicMs, node.Options.Raft.TrailingLogs);
        if (snapshotIndex == _unreadable || (!isOrdered && !node.Options.Advanced.AutoCompaction))
            return;
        bool isSpaceLow = space.IsLow;
        _isPostponed = node.LogHolds.Any && !isSpaceLow; // a backup whose target hangs must not fill the disk
        _isOrderPostponed = _isPostponed && (isOrdered || _isOrderPostponed);
        if (_isPostponed)
            return;
        (ulong newBase, _isHeldForRestart) = Target(snapshotIndex, isOrdered);
        if (newBase <= log.Base.Index)
            return;

        // Otherwise the same backup would fill the disk again, as soon as there is room. No backup reads the system group's log.
        if (isSpaceLow && group.Id != GroupId.System)
            node.LogHolds.Clear();
        var position = new LogPosition(newBase, log.TermAt(newBase));
        log.Compact(position);
        core.OnCompacted();
        storage.Compact(position);
        node.Log.LogCompacted(group.Id, group.Name, newBase, snapshotIndex);
    }

    /// <summary>Returns the log's next base, and whether entries stay for an unreachable member.</summary>
    private (ulong Base, bool IsHeldForRestart) Target(ulong snapshotIndex, bool isOrdered)
    {
        // Trailing entries may be what fills the disk. A node that kept them would never accept writes again.
        ulong unheld = space.IsLow ? snapshotIndex : snapshotIndex - Math.Min(snapshotIndex, (ulong)node.Options.Raft.TrailingLogs);
        (ulong target, bool isHeldForRestart) = (unheld, false);
        foreach (RaftId member in core.Status.Configuration.Members())
        {
            // A member whose disk is full or stalls takes no entries, so a leader that kept them for it would never make room.
            if (core.ProgressOf(member) is not { } progress || (space.IsLow && !reports.TakesEntries(member, core.Clock.MonotonicMs)))
                continue;

            // A member that is sent a snapshot needs the entries behind it. Without them it would need another snapshot, again and again.
            ulong has = progress.State == ProgressState.Replicate ? progress.Match : progress.Next - 1;
            if (progress.State == ProgressState.Replicate && has > snapshotIndex)
                _recipients.Remove(member);
            bool isReachable = IsReachable(member, progress.State == ProgressState.Probe && has == progress.Match);
            ulong heldMax = isReachable ? HeldForSlow(member) : isOrdered ? 0 : HeldForRestart();
            if (has < unheld && has >= log.Base.Index && has + heldMax >= snapshotIndex)
                (target, isHeldForRestart) = (Math.Min(target, has), isHeldForRestart || !isReachable);
        }

        return (target, isHeldForRestart);
    }

    /// <summary>A full lane starts a probe too, and its follower is only slow. A leader that is short of space can't wait to see.</summary>
    private bool IsReachable(RaftId member, bool hasNewProbe) => reports.IsAround(member, core.Clock.MonotonicMs)
        && (!hasNewProbe || (!space.IsLow && peers.Find(member) is { IsConnected: true }));

    private ulong HeldForSlow(RaftId member)
    {
        ulong snapshots = space.IsLow ? 0 : _recipients.Contains(member) ? RecipientTimesMax : 1;
        return Math.Max(LongestLog, backlog.SnapshotInEntries * snapshots);
    }

    /// <summary>A member that is down may only restart. Entries stay for it while they are less work than a large snapshot.</summary>
    private ulong HeldForRestart()
    {
        (RaftOptions raft, long bytes) = (node.Options.Raft, backlog.SnapshotBytes);

        // The next snapshot needs twice its size, after the log has grown by as much.
        if (raft.SnapshotLogBytes == 0 || bytes <= raft.SnapshotLogBytes || space.IsLow || (space.FreeBytes - space.LowBytes) / 4 < bytes)
            return 0;
        return (ulong)Math.Min(backlog.SnapshotInEntries, SnapshotTiming.ReplayUsMax(raft, bytes) / backlog.EarlierEntryUs);
    }
}
