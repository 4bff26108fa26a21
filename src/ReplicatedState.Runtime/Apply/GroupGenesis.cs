namespace ReplicatedState.Runtime.Apply;

/// <summary>
/// The initial settings of a group. They are equal on every replica, because they come from the entry of the system group that creates the
/// group.
/// </summary>
/// <param name="Secret">Seeds the ids and random numbers of its commands.</param>
/// <param name="MachineVersion">The machine version in effect until an entry of the group activates another; 1 or more.</param>
/// <param name="Limits">How much it remembers of its clients' calls.</param>
public sealed record GroupGenesis(UInt128 Secret, int MachineVersion, SessionLimits Limits)
{
    /// <summary>
    /// The behaviour level in effect until an entry of the group raises it. This is the level that was in effect in the system group when
    /// it created the group.
    /// </summary>
    internal int BehaviorLevel { get; init; } = BehaviorLevels.Oldest;

    /// <summary>The secret for entries that were restored from a backup; null if there are none.</summary>
    internal EarlierSecret? Earlier { get; init; }

    /// <summary>The settings of the system group, which no entry creates.</summary>
    public static GroupGenesis System { get; } = new(UInt128.Zero, 1, SessionLimits.Default);
}
