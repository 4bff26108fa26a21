using static ReplicatedState.Serialization.DecodeOrigin;

namespace ReplicatedState.Serialization;

/// <summary>Says how each behaviour level decodes commands and migrated state.</summary>
internal static class LevelOrigins
{
    // Arrays, because a constant span of enums is allocated at each use in a Debug build.
    private static readonly DecodeOrigin[] All = [FirstLevelCommand, CommandBeforeSixthLevel, Command];
    private static readonly DecodeOrigin[] WithFirstRelease = [FirstReleaseCommand, CommandBeforeSixthLevel, Command];

    public static ReadOnlySpan<DecodeOrigin> OfAllLevels => All;

    public static DecodeOrigin OfCommand(int level) =>
        level == BehaviorLevels.Oldest ? FirstLevelCommand : level < BehaviorLevels.NullsKept ? CommandBeforeSixthLevel : Command;

    public static DecodeOrigin OfMigration(int level) =>
        level == BehaviorLevels.Oldest ? FirstLevelSnapshot : level < BehaviorLevels.NullsKept ? SnapshotBeforeSixthLevel : Snapshot;

    /// <summary>The decoders that a leader tries before it logs a command. The level can rise before the command is executed.</summary>
    public static ReadOnlySpan<DecodeOrigin> ForAdmission(int level) => level <= BehaviorLevels.Oldest
        ? WithFirstRelease
        : OfAllLevels[(level < BehaviorLevels.CheckedTimers ? 0 : level < BehaviorLevels.NullsKept ? 1 : 2)..];

    /// <summary>
    /// The decoders that a replica tries while it executes an entry. Those of later levels are left out, because replicas of earlier
    /// releases must reach the same verdict.
    /// </summary>
    public static ReadOnlySpan<DecodeOrigin> ForExecution(int level) =>
        level < BehaviorLevels.CheckedTimers ? OfAllLevels[..2] : level < BehaviorLevels.NullsKept ? OfAllLevels[1..2] : OfAllLevels[2..];
}
