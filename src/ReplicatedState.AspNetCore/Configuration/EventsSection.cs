namespace ReplicatedState.AspNetCore;

/// <summary>What <see cref="IConsensusService.WatchEventsAsync"/> returns: keys <c>events.*</c>.</summary>
public sealed class EventsSection
{
    /// <summary>Whether it returns any event. Default: true.</summary>
    public bool Enabled { get; set; } = true;

    /// <summary>Whether it returns new leaders. Default: true.</summary>
    public bool EmitLeaderChange { get; set; } = true;

    /// <summary>Whether it returns changes of this node's health. Default: true.</summary>
    public bool EmitNodeEvents { get; set; } = true;

    /// <summary>Whether it returns added and removed members. Default: true.</summary>
    public bool EmitClusterEvents { get; set; } = true;
}
