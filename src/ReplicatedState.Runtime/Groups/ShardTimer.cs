using ReplicatedState.Runtime.Options;

namespace ReplicatedState.Runtime.Groups;

/// <summary>When the groups of a shard tick, and at which ticks they send heartbeats. Owned by the shard.</summary>
internal sealed class ShardTimer(NodeOptions options, long startMs)
{
    private readonly int _tickMs = options.Raft.TickMs;
    private long _ticks;

    /// <summary>When the next tick is due.</summary>
    public long NextTickMs { get; private set; } = startMs + options.Raft.TickMs;

    /// <summary>When the next tick is due that includes the quiescent groups.</summary>
    public long NextTickOfAllMs { get; private set; }

    /// <summary>Takes the tick that is due; false if none is.</summary>
    public bool TryTick(long nowMs, out bool sendsHeartbeats, out bool includesQuiescent)
    {
        sendsHeartbeats = includesQuiescent = false;
        if (nowMs < NextTickMs)
            return false;
        // After a stall (a paused process, an overloaded host) the missed ticks are not made up for. The mail that waited was handled
        // first, and a burst of ticks would only depose a healthy leader.
        NextTickMs = nowMs - NextTickMs > _tickMs ? nowMs + _tickMs : NextTickMs + _tickMs;
        sendsHeartbeats = ++_ticks % CoreSettings.HeartbeatTicks == 0;
        includesQuiescent = nowMs >= NextTickOfAllMs;
        if (includesQuiescent)
            NextTickOfAllMs = nowMs + QuiescenceTiming.PeriodMs(options);
        return true;
    }
}
