namespace ReplicatedState.Consensus;

/// <summary>A leader's view of one member.</summary>
/// <param name="Match">The last index that is known to be durable on the member.</param>
/// <param name="Next">The next index to send.</param>
/// <param name="State">How the leader sends entries to the member.</param>
/// <param name="PendingSnapshot">In <see cref="ProgressState.Snapshot"/>: the index of the snapshot that is being sent.</param>
/// <param name="RecentlyActive">Whether the leader heard from the member within the current election timeout.</param>
/// <param name="Paused">Whether the leader waits for an answer before it sends more entries.</param>
/// <param name="InflightMessages">The number of unacknowledged Appends.</param>
/// <param name="InflightBytes">The bytes of their entries.</param>
/// <param name="WallClockMs">The member's current wall clock, estimated from its last report; null before the first report.</param>
public readonly record struct PeerProgress(
    ulong Match,
    ulong Next,
    ProgressState State,
    ulong PendingSnapshot,
    bool RecentlyActive,
    bool Paused,
    int InflightMessages,
    long InflightBytes,
    long? WallClockMs)
{
    /// <summary>Whether the member holds less than it acknowledged in this term. Then it counts in no quorum.</summary>
    public bool HasLostEntries { get; init; }

    /// <summary>The last <see cref="Message.ReadRound"/> that the member has answered.</summary>
    public ulong ConfirmedRound { get; init; }

    /// <summary>The priority that the member has last reported.</summary>
    public int Priority { get; init; }

    /// <summary>When the last report of <see cref="WallClockMs"/> arrived, by the leader's monotonic clock.</summary>
    public long ClockReportedAtMs { get; init; }

    /// <summary>How long the last answer took that reported the member's clock. That report can be as late.</summary>
    public long RoundTripMs { get; init; }
}
