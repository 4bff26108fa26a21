namespace ReplicatedState.AspNetCore;

/// <summary>What <see cref="IConsensusService.WatchEventsAsync"/> returns: keys <c>events.*</c>.</summary>
public sealed class EventsSection
{
    /// <summary>Whether it returns any event. Default: true.</summary>
    public bool Enabled { get; set; } = true;

    /// <summary>Whether it returns elected and lost leaders. Default: true.</summary>
    public bool EmitLeaderChange { get; set; } = true;

    /// <summary>Whether it returns this node's start, stop, health, snapshots and quarantines. Default: true.</summary>
    public bool EmitNodeEvents { get; set; } = true;

    /// <summary>Whether it returns changes of members and of the connections to them. Default: true.</summary>
    public bool EmitClusterEvents { get; set; } = true;
}
