using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Leaves some capacity of a machine, or of a node's disks and links, unused while a voter lags. One writer at a time.</summary>
/// <remarks>
/// Under a full load, a voter as fast as the others would never catch up. It would stay unready, and the loss of another voter would stop
/// the group for as long as it lags. So the leader takes only the commands that a slower group could. A lighter load doesn't notice that.
/// Work is measured in the time that it takes of the capacity.
/// </remarks>
internal sealed class Headroom(NodeContext node)
{
    /// <summary>The speed of the slower group.</summary>
    private const double Share = 0.8;

    /// <summary>A voter that hangs, or is much slower, would only cost throughput. The margin is for the delay of its claims.</summary>
    private const double VoterSpeedMin = 0.7;

    /// <summary>
    /// A voter that is left just below the limit would exceed it again and again, so the headroom lasts so many periods longer. One that is
    /// only delayed gets no further.
    /// </summary>
    private const int ExtraPeriodsMax = 2;

    private readonly Dictionary<RaftId, (double LagMs, double Speed)> _voters = [];
    private long _period;
    private int _extraPeriodsLeft;
    private double _busyUntilMs;

    /// <summary>Whether a voter lags that is about as fast as the others.</summary>
    public bool IsKept => VoterSpeed < double.PositiveInfinity;

    /// <summary>The speed of the slowest such voter, as a part of the capacity; infinite if there is none.</summary>
    public double VoterSpeed { get; private set; } = double.PositiveInfinity;

    /// <summary>Every second heartbeat brings a claim, so a voter that keeps up can seem to lag by three.</summary>
    private long LagMsMax => Math.Max(node.Options.Raft.ElectionTimeoutMinMs, 5L * node.Options.Raft.HeartbeatIntervalMs);

    /// <summary>The lag at which the extra periods end early.</summary>
    private long CaughtUpMs => Math.Max(node.Options.Raft.ElectionTimeoutMinMs / 2, 4L * node.Options.Raft.HeartbeatIntervalMs);

    /// <summary>How many units of work may follow now, if each takes so long.</summary>
    public long RoomFor(double unitMs, long nowMs)
    {
        if (!IsKept || unitMs == 0)
            return long.MaxValue;

        // A few commands at a time would take a sync each.
        double aheadMsMax = node.Options.Raft.ElectionTimeoutMinMs / 2.0;
        double freeMs = aheadMsMax - Math.Max(0, _busyUntilMs - nowMs);
        return freeMs < aheadMsMax / 8 ? 0 : (long)Math.Ceiling(freeMs * Share / unitMs);
    }

    /// <summary>Work has entered a log.</summary>
    public void OnAppended(double workMs, long nowMs)
    {
        if (IsKept)
            _busyUntilMs = Math.Max(_busyUntilMs, nowMs) + (workMs / Share);
    }

    /// <summary>Whether the voters should be judged. That is so once in an election timeout, for all headrooms together.</summary>
    public bool IsDue(long nowMs) => PeriodAt(nowMs) != _period;

    /// <summary>Counts a voter's lag in one group, and the part of the capacity that its progress there has lately taken.</summary>
    public void Add(RaftId voter, double lagMs, double speed)
    {
        (double LagMs, double Speed) sum = _voters.GetValueOrDefault(voter);
        _voters[voter] = (sum.LagMs + lagMs, sum.Speed + speed);
    }

    /// <summary>Judges the voters by what was added since the last time.</summary>
    public void Judge(long nowMs)
    {
        if (!IsKept)
            _busyUntilMs = 0;
        long limitMs = IsKept && _extraPeriodsLeft-- > 0 ? CaughtUpMs : LagMsMax;
        double slowest = double.PositiveInfinity;
        foreach ((double lagMs, double speed) in _voters.Values)
        {
            if (lagMs <= limitMs || speed < VoterSpeedMin)
                continue;
            slowest = Math.Min(slowest, speed);
            if (lagMs > LagMsMax)
                _extraPeriodsLeft = ExtraPeriodsMax;
        }

        (_period, VoterSpeed) = (PeriodAt(nowMs), slowest);
        _voters.Clear();
    }

    private long PeriodAt(long nowMs) => nowMs / node.Options.Raft.ElectionTimeoutMaxMs;
}
