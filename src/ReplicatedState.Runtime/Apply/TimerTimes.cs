using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Timers;

namespace ReplicatedState.Runtime.Apply;

/// <summary>Measures the commands of timers one by one, because several fire within one entry. No state depends on it.</summary>
internal sealed class TimerTimes(CallTimes times, IClock clock)
{
    /// <summary>The shard can't stop between the timers of one entry.</summary>
    private const int OnShardMax = 16;

    /// <summary>Whether these timers may take too long for the shard.</summary>
    public bool NeedWorker(IEnumerable<ScheduledCall> due)
    {
        int count = 0;
        foreach (ScheduledCall call in due)
        {
            if (++count > OnShardMax || (CallTimes.IdOf(call.Command) is { } id && times.NeedsWorker(id)))
                return true;
        }

        return false;
    }

    /// <summary>A timer fires. Returns the argument for <see cref="End"/>.</summary>
    public long Begin() => clock.MonotonicUs;

    /// <summary>A timer's command has run. Returns its microseconds.</summary>
    public long End(uint id, ReplyStatus status, long beganUs)
    {
        long elapsedUs = clock.MonotonicUs - beganUs;
        times.Count(id, status, elapsedUs);
        return elapsedUs;
    }
}
