using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Leaves a part of a leader's machine time unused while a voter lags in applying. Owned by the shard.</summary>
/// <remarks>
/// Under a full load, a voter as fast as the leader would never catch up. It would stay unready, and as the next leader it would answer
/// nothing for as long as it lags. So the leader counts the backlog of an imagined, slower machine. A lighter load doesn't notice that.
/// </remarks>
internal sealed class Headroom(NodeContext node, RaftCore core, CallCost cost)
{
    /// <summary>The speed of the imagined machine.</summary>
    private const double Share = 0.8;

    /// <summary>A voter that hangs, or is much slower, would only cost throughput. The margin is for the delay of its claims.</summary>
    private const double VoterSpeedMin = 0.7;

    private readonly Dictionary<RaftId, (ulong Applied, ulong AtLastLook)> _members = [];
    private long _lookedAtMs;
    private double _busyUntilMs;

    /// <summary>Whether a voter lags that can catch up.</summary>
    public bool IsKept { get; private set; }

    /// <summary>The entries that the imagined machine has yet to apply; 0 unless <see cref="IsKept"/>.</summary>
    public long Backlog => IsKept ? (long)Math.Ceiling(Math.Max(0, _busyUntilMs - core.Clock.MonotonicMs) / EntryMs) : 0;

    private double EntryMs => Math.Max(1, cost.AverageUs) / 1000 / Share;

    /// <summary>Every second heartbeat brings a claim, so a voter that keeps up can seem to lag by three.</summary>
    private long LagMsMax => Math.Max(node.Options.Raft.ElectionTimeoutMinMs, 5L * node.Options.Raft.HeartbeatIntervalMs);

    /// <inheritdoc cref="ApplyLag.OnClaim"/>
    public void OnClaim(RaftId member, ulong index)
    {
        (ulong applied, ulong atLastLook) = _members.GetValueOrDefault(member);
        _members[member] = (Math.Max(applied, index), atLastLook);
    }

    /// <summary>The core has accepted some calls.</summary>
    public void OnAppended(int calls)
    {
        if (IsKept)
            _busyUntilMs = Math.Max(_busyUntilMs, core.Clock.MonotonicMs) + (calls * EntryMs);
    }

    /// <summary>Judges the voters, once in an election timeout.</summary>
    public void Look(long nowMs)
    {
        long elapsedMs = nowMs - _lookedAtMs;
        if (elapsedMs < node.Options.Raft.ElectionTimeoutMaxMs)
            return;
        (_lookedAtMs, IsKept) = (nowMs, false);
        if (core.Role != RaftRole.Leader)
            _members.Clear();
        foreach (RaftId voter in core.Status.Configuration.Voters)
        {
            if (!_members.TryGetValue(voter, out var known))
                continue;
            IsKept |= known.AtLastLook > 0
                && WorkMs(known.Applied, core.Status.Applied) > LagMsMax
                && WorkMs(known.AtLastLook, known.Applied) >= VoterSpeedMin * elapsedMs;

            // A voter that restarts applies from its snapshot again, so its next claims may be lower.
            _members[voter] = (0, known.Applied);
        }
    }

    /// <summary>The time that this node's machine needs from one index to another.</summary>
    private double WorkMs(ulong from, ulong to) => ((double)to - from) * cost.AverageUs / 1000;
}
