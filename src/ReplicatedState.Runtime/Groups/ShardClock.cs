using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The node's clocks as a shard reads them. It notices when the node stood still.</summary>
internal sealed class ShardClock(IClock clock, int tickMs)
{
    private readonly Lock _gate = new();
    private readonly StallWatch _stallWatch = new(tickMs, new ClockReading(clock.WallMs, clock.MonotonicMs));
    private long _stalls;

    /// <summary>How often the node stood still. Any thread.</summary>
    public long Stalls => Volatile.Read(ref _stalls);

    /// <summary>Reads the clocks.</summary>
    public ClockReading Read() => new(clock.WallMs, clock.MonotonicMs);

    /// <summary>Whether the node stood still before this reading, which begins a turn.</summary>
    public bool IsStall(in ClockReading now, out int missedTicks)
    {
        lock (_gate)
        {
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
}
