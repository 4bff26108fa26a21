using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The node's clocks as a shard reads them. It notices when the node stood still.</summary>
internal sealed class ShardClock(IClock clock, RaftOptions raft)
{
    private readonly Lock _gate = new();
    private readonly StallWatch _stallWatch = new(raft.TickMs, new ClockReading(clock.WallMs, clock.MonotonicMs));
    private long _stalls;
    private long _tickedAtMs = clock.MonotonicMs;
    private long? _sleepsUntilMs;

    /// <summary>How often the node stood still. Any thread.</summary>
    public long Stalls => Volatile.Read(ref _stalls);

    /// <summary>Reads the clocks.</summary>
    public ClockReading Read() => new(clock.WallMs, clock.MonotonicMs);

    /// <summary>The shard has ticked.</summary>
    public void OnTick(long nowMs)
    {
        lock (_gate)
            _tickedAtMs = nowMs;
    }

    /// <summary>The shard needs no tick before its next mail, or before a time. That pause is no stall.</summary>
    public void SleepUntil(long untilMs)
    {
        lock (_gate)
            _sleepsUntilMs = untilMs;
    }

    /// <summary>When the shard last ticked, or was last seen to need no tick. Any thread.</summary>
    public long TickedAtMs(long nowMs, bool hasMail)
    {
        lock (_gate)
        {
            if (nowMs < _sleepsUntilMs && !hasMail && WasWatchedUntil(nowMs))
                _tickedAtMs = Math.Max(_tickedAtMs, nowMs); // another thread may have read the clock later
            return _tickedAtMs;
        }
    }

    /// <summary>Whether the node stood still before this reading, which begins a turn.</summary>
    public bool IsStall(in ClockReading now, out int missedTicks)
    {
        lock (_gate)
        {
            if (_sleepsUntilMs is not null)
            {
                if (WasWatchedUntil(now.MonotonicMs))
                    _stallWatch.SkipTo(now);
                (_sleepsUntilMs, _tickedAtMs) = (null, now.MonotonicMs);
            }

            bool isStall = _stallWatch.IsStall(now, out missedTicks);
            if (isStall)
                _stalls++;
            return isStall;
        }
    }

    /// <summary>
    /// Reads the clocks in the middle of a turn. False if the node stood still since the last reading: then the time allows no conclusion
    /// until the next turn has told the cores. Any thread.
    /// </summary>
    public bool TryRead(out ClockReading now)
    {
        now = Read();
        lock (_gate)
            return !_stallWatch.WouldBeStall(now);
    }

    /// <summary>The supervisor calls <see cref="TickedAtMs"/> at every look, so a longer gap shows that the process stood still.</summary>
    private bool WasWatchedUntil(long nowMs) => nowMs - _tickedAtMs <= QuiescenceTiming.ValidMs(raft);
}
