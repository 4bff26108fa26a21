namespace ReplicatedState.Runtime.Node;

/// <summary>What one replica has done since the node started, and how it has answered calls in the last minute.</summary>
/// <remarks>
/// Commands and queries count on the node that answers them. A call that is passed on to the leader counts there. A call fails if the
/// cluster couldn't do what it was asked; invalid calls and rejections by the machine are no failures.
/// </remarks>
public sealed class GroupActivity
{
    /// <summary>Commands and queries.</summary>
    public long Operations { get; init; }

    /// <summary>Commands and queries that failed.</summary>
    public long OperationsFailed { get; init; }

    /// <summary>Commands and queries per second, over the last minute.</summary>
    public double OperationsPerSecond { get; init; }

    /// <summary>The average time from a call's arrival at the node to its answer, over the last minute, in milliseconds.</summary>
    public double AverageLatencyMs { get; init; }

    /// <summary>The share of commands and queries that failed, over the last minute, from 0 to 1.</summary>
    public double ErrorRate { get; init; }

    /// <summary>Leaders that this node has seen elected.</summary>
    public long Elections { get; init; }

    /// <summary>Elections that this node has begun and not won.</summary>
    public long ElectionsFailed { get; init; }

    /// <summary>How often this node has seen another node than before become the leader.</summary>
    public long LeaderChanges { get; init; }

    /// <summary>How often this replica went into quarantine.</summary>
    public long Quarantines { get; init; }

    /// <summary>Snapshots of its own state that this node has written.</summary>
    public long Snapshots { get; init; }

    /// <summary>The summed durations of <see cref="Operations"/>, in microseconds.</summary>
    internal long OperationsDurationUs { get; init; }
}
