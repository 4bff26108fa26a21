using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The leader's lease for threads other than the shard's, so that a query by lease needs no mail.</summary>
/// <remarks>
/// The shard publishes before it carries out any effect of the core. So no reply or message tells of a higher commit index than the
/// published one, and no vote or TimeoutNow leaves while a lease is published.
/// </remarks>
internal sealed class PublishedLease(RaftCore core, ShardClock clock)
{
    private readonly Lock _gate = new();
    private (long EndMs, long Stalls, HardState State) _lease;

    /// <summary>Publishes the core's lease, or that there is none. Called by the shard.</summary>
    public void Publish()
    {
        long endMs = core.LeaseEndMs;
        if (endMs == 0 && _lease.EndMs == 0)
            return;
        lock (_gate)
            _lease = (endMs, clock.Stalls, core.Status.HardState);
    }

    /// <summary>Returns the leader's term and commit index, if the lease holds at this moment. Any thread.</summary>
    public bool Holds(out HardState state)
    {
        long endMs, stalls;
        lock (_gate)
            (endMs, stalls, state) = _lease;

        // Outside the lock, which the shard needs. A lease that hasn't expired now hadn't when it was copied.
        return endMs > 0 && clock.TryRead(out ClockReading now) && clock.Stalls == stalls && now.MonotonicMs < endMs;
    }
}
