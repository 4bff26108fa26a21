using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Leaves a part of a group's capacity unused while a voter lags. Owned by the leader's shard.</summary>
/// <remarks>
/// Under a full load, a voter as fast as the others would never catch up. It would stay unready, and the loss of another voter would stop
/// the group for as long as it lags. So the leader takes only the commands that a slower group could. A lighter load doesn't notice that.
/// </remarks>
internal sealed class Headroom(NodeContext node, RaftCore core, CallCost cost, CommitWindow window)
{
    /// <summary>The speed of the slower group.</summary>
    private const double Share = 0.8;

    /// <summary>A voter that hangs, or is much slower, would only cost throughput. The margin is for the delay of its claims.</summary>
    private const double VoterSpeedMin = 0.7;

    private readonly Dictionary<RaftId, (ulong Applied, ulong AtLastLook)> _members = [];
    private (long Calls, long Bytes) _appended;
    private long _entryBytes;
    private long _lookedAtMs;
    private double _busyUntilMs;

    /// <summary>Whether a voter lags that is about as fast as the others.</summary>
    public bool IsKept { get; private set; }

    /// <summary>The number of commands that may follow now.</summary>
    public long Room
    {
        get
        {
            if (!IsKept)
                return long.MaxValue;

            // A few commands at a time would take a sync each.
            double aheadMsMax = node.Options.Raft.ElectionTimeoutMinMs / 2.0;
            double freeMs = aheadMsMax - Math.Max(0, _busyUntilMs - core.Clock.MonotonicMs);
            return freeMs < aheadMsMax / 8 ? 0 : (long)Math.Ceiling(freeMs * Share / WorkMs(1, _entryBytes));
        }
    }

    /// <summary>Every second heartbeat brings a claim, so a voter that keeps up can seem to lag by three.</summary>
    private long LagMsMax => Math.Max(node.Options.Raft.ElectionTimeoutMinMs, 5L * node.Options.Raft.HeartbeatIntervalMs);

    /// <inheritdoc cref="ApplyLag.OnClaim"/>
    public void OnClaim(RaftId member, ulong index)
    {
        (ulong applied, ulong atLastLook) = _members.GetValueOrDefault(member);
        _members[member] = (Math.Max(applied, index), atLastLook);
    }

    /// <summary>The core has accepted a batch of calls.</summary>
    public void OnAppended(int calls, long bytes)
    {
        _appended = (_appended.Calls + calls, _appended.Bytes + bytes);
        if (IsKept)
            _busyUntilMs = Math.Max(_busyUntilMs, core.Clock.MonotonicMs) + (WorkMs(calls, bytes) / Share);
    }

    /// <summary>Judges the voters, once in an election timeout.</summary>
    public void Look(long nowMs)
    {
        long elapsedMs = nowMs - _lookedAtMs;
        if (elapsedMs < node.Options.Raft.ElectionTimeoutMaxMs)
            return;
        if (_appended.Calls > 0)
            _entryBytes = _appended.Bytes / _appended.Calls;
        if (!IsKept)
            _busyUntilMs = 0;
        (_lookedAtMs, _appended, IsKept) = (nowMs, default, false);
        if (core.Role != RaftRole.Leader)
            _members.Clear();
        double entryMs = WorkMs(1, _entryBytes);
        foreach (RaftId voter in core.Status.Configuration.Voters)
        {
            if (!_members.TryGetValue(voter, out var known))
                continue;
            (double lag, double progress) = ((double)core.Status.Applied - known.Applied, (double)known.Applied - known.AtLastLook);
            IsKept |= known.AtLastLook > 0 && lag * entryMs > LagMsMax && progress * entryMs >= VoterSpeedMin * elapsedMs;

            // A voter that restarts applies from its snapshot again, so its next claims may be lower.
            _members[voter] = (0, known.Applied);
        }
    }

    /// <summary>The time that some calls take of the machine, or of the disks and links, whichever is more.</summary>
    private double WorkMs(int calls, long bytes) => Math.Max(calls * Math.Max(1, cost.AverageUs) / 1000, window.MsFor(bytes));
}
