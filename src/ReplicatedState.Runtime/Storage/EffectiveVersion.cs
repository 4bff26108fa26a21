namespace ReplicatedState.Runtime.Storage;

/// <summary>What is in effect in a group: the version of its machine, and the behaviour level of the library.</summary>
/// <param name="Machine">The machine version; 1 or more.</param>
/// <param name="Level">The behaviour level; 1 or more.</param>
/// <remarks>
/// <para>
/// Logs, snapshots and hashes hold both as one number: the machine version and, from level 2 on, the level in its upper byte, which is 0x41
/// for level 2. A release that knows no levels reads this as a machine version that it lacks. So it halts the machine with a message,
/// and never applies an entry that would have another meaning to it. It votes and stores only in the groups whose records it could read.
/// </para>
/// <para>These values of the upper byte lie between machine versions that are dates: 20261218 is below them, and 2026121801 above.</para>
/// </remarks>
internal readonly record struct EffectiveVersion(int Machine, int Level = BehaviorLevels.Oldest)
{
    /// <summary>The highest machine version that leaves room for a level. A machine with a higher one stays at level 1.</summary>
    public const int MachineMax = (1 << LevelShift) - 1;

    /// <summary>The first number that encodes a machine version with a level, and so can't be a machine version.</summary>
    public const int AmbiguousMin = (LevelBase + 2) << LevelShift;

    /// <summary>The last such number.</summary>
    public const int AmbiguousMax = ((LevelBase + LevelMax + 1) << LevelShift) - 1;

    private const int LevelShift = 24;
    private const int LevelBase = 0x3F;
    private const int LevelMax = 0x5F - LevelBase;

    /// <summary>Whether a machine version leaves room for a level.</summary>
    public static bool HasRoom(int machineVersion) => machineVersion <= MachineMax;

    /// <summary>Whether a machine version would be read as another one with a level.</summary>
    public static bool IsAmbiguous(int machineVersion) => machineVersion is >= AmbiguousMin and <= AmbiguousMax;

    /// <summary>
    /// Whether the machine version and the level can be encoded together. A pair that can't is never ordered, and changes nothing if it is
    /// found in a log.
    /// </summary>
    public bool IsPossible => Level == BehaviorLevels.Oldest || HasRoom(Machine);

    /// <summary>Decodes the one number that holds both.</summary>
    public static EffectiveVersion Decode(int encoded) =>
        (encoded >> LevelShift) - LevelBase is var level and > BehaviorLevels.Oldest and <= LevelMax
            ? new EffectiveVersion(encoded & MachineMax, level)
            : new EffectiveVersion(encoded);

    /// <summary>Encodes both as one number.</summary>
    /// <exception cref="ArgumentOutOfRangeException">
    /// The machine version leaves no room for the level, or there is no such level.
    /// </exception>
    public int Encode()
    {
        if (Level == BehaviorLevels.Oldest)
            return Machine;
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Machine, MachineMax);
        ArgumentOutOfRangeException.ThrowIfLessThan(Level, BehaviorLevels.Oldest);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Level, LevelMax);
        return ((Level + LevelBase) << LevelShift) | Machine;
    }

    /// <summary>The higher machine version and the higher level: neither ever goes down.</summary>
    public EffectiveVersion RaisedTo(EffectiveVersion other) => new(Math.Max(Machine, other.Machine), Math.Max(Level, other.Level));
}
