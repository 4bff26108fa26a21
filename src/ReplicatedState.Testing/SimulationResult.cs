namespace ReplicatedState.Testing;

/// <summary>The result of a simulated run.</summary>
/// <param name="Seed">The seed.</param>
/// <param name="Violation">The violation, as a sentence that begins with the name of the invariant; null if there is none.</param>
/// <param name="Trace">A hash of all events.</param>
/// <param name="Events">The number of events.</param>
/// <param name="Committed">
/// The number of entries that were committed; in a simulation of whole nodes, the number of acknowledged commands.
/// </param>
/// <param name="Elections">The number of leaders that were elected; in a simulation of whole nodes, the number of node starts.</param>
public sealed record SimulationResult(ulong Seed, string? Violation, TraceHash Trace, long Events, ulong Committed, int Elections)
{
    /// <summary>The faults that occurred; null if they weren't counted.</summary>
    public NodeLevel.FaultCounts? Faults { get; init; }

    /// <summary>The faults of the nodes and the network at the end of the run, as text.</summary>
    internal string Trouble { get; init; } = "";

    /// <summary>How often a node was seen with a quiescent machine while there were faults.</summary>
    internal int SeenQuiescent { get; init; }

    /// <summary>The number of changes of members that a leader accepted.</summary>
    public int Reconfigurations { get; init; }

    /// <summary>How often a machine was moved from its shard to its apply worker; 0 if there are no machines.</summary>
    public long HandOvers { get; init; }

    /// <summary>The number of snapshots from leaders that were installed, each by replacing the state.</summary>
    public long SnapshotsInstalled { get; init; }

    /// <summary>The number of slow commands that apply workers executed, on all nodes together.</summary>
    public long SlowCommandsAside { get; init; }

    /// <summary>The number of slow commands that shards executed, and that delayed them, on all nodes together.</summary>
    public long SlowCommandsOnShard { get; init; }

    /// <summary>
    /// The number of client operations whose history was checked; 0 if the run recorded none, or ended before the history was complete.
    /// </summary>
    public int OperationsChecked { get; init; }

    /// <summary>Whether that check was stopped without a result. <see cref="Violation"/> reports this too.</summary>
    public bool IsHistoryUndecided { get; init; }
}
