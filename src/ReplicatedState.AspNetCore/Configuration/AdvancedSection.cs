namespace ReplicatedState.AspNetCore;

/// <summary>Special settings: keys <c>advanced.*</c>.</summary>
public sealed class AdvancedSection
{
    /// <summary>
    /// Whether leaders may hold leases, so that queries at <see cref="ReadConsistency.Lease"/> don't wait for a majority. Null, the
    /// default: leases are on if <see cref="RaftSection.LeaderLeaseTimeout"/> is set.
    /// </summary>
    public bool? EnableLeasedReads { get; set; }

    /// <summary>
    /// Whether a leader confirms linearizable queries by a round of heartbeats. If false, it commits an entry of the log for them, which is
    /// slower. Default: true.
    /// </summary>
    public bool EnableReadIndex { get; set; } = true;

    /// <summary>
    /// Whether machine instances without work share one heartbeat for each peer, which saves CPU time. Their leases end then, so the next
    /// query by lease waits for a round of heartbeats. Default: true.
    /// </summary>
    public bool EnableQuiescence { get; set; } = true;

    /// <summary>
    /// Whether the node takes snapshots by itself. If false, the log grows until an operator orders one. Default: true.
    /// </summary>
    public bool EnableAutoSnapshot { get; set; } = true;

    /// <summary>
    /// Whether the log is compacted behind each snapshot. If false, only behind snapshots that an operator orders. Default: true.
    /// </summary>
    public bool EnableAutoCompaction { get; set; } = true;

    /// <summary>
    /// How often the log is also compacted between snapshots, because followers that needed its oldest entries may have caught up. Zero,
    /// the default: only behind a new snapshot.
    /// </summary>
    public TimeSpan CompactionInterval { get; set; }

    /// <summary>
    /// How many bytes of entries, messages and captured states the node keeps in memory before it refuses commands as overloaded. The
    /// machines' own states don't count. 0: half of the heap, and captured states don't count either.
    /// Default: half of the heap if that is limited to less than 1 GiB, otherwise 0.
    /// </summary>
    public long MaxMemoryUsage { get; set; }

    /// <summary>
    /// How often the node frees memory that it keeps for reuse, and looks for maintenance in the log store. Zero, the default: never, and
    /// after writes.
    /// </summary>
    public TimeSpan GcInterval { get; set; }

    /// <summary>
    /// After the process was idle for this long, it returns free memory to the system with one blocking garbage collection. Large heaps are
    /// left alone. From 1 s to 1 day, or zero for never, which also ends the background collections that measure a heap that is over 60 %
    /// full. Default: 1 minute.
    /// </summary>
    public TimeSpan ReleaseMemoryAfter { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>Whether SIGUSR1 drains the node, on Linux. Default: false, which leaves the signal to the application.</summary>
    public bool DrainOnSignal { get; set; }
}
