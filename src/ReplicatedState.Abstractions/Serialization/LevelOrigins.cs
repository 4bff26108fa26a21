using static ReplicatedState.Serialization.DecodeOrigin;

namespace ReplicatedState.Serialization;

/// <summary>Says how each behaviour level decodes commands and migrated state.</summary>
internal static class LevelOrigins
{
    public static ReadOnlySpan<DecodeOrigin> OfAllLevels => [FirstLevelCommand, CommandBeforeSixthLevel, Command];

    public static DecodeOrigin OfCommand(int level) =>
        level == BehaviorLevels.Oldest ? FirstLevelCommand : level < BehaviorLevels.NullsKept ? CommandBeforeSixthLevel : Command;

    public static DecodeOrigin OfMigration(int level) =>
        level == BehaviorLevels.Oldest ? FirstLevelSnapshot : level < BehaviorLevels.NullsKept ? SnapshotBeforeSixthLevel : Snapshot;

    /// <summary>The decoders that a leader tries before it logs a command. The level can rise before the command is executed.</summary>
    public static ReadOnlySpan<DecodeOrigin> ForAdmission(int level) => level switch
    {
        <= BehaviorLevels.Oldest => [FirstReleaseCommand, CommandBeforeSixthLevel, Command],
        < BehaviorLevels.CheckedTimers => OfAllLevels,
        < BehaviorLevels.NullsKept => [CommandBeforeSixthLevel, Command],
        _ => [Command],
    };

    /// <summary>
    /// The decoders that a replica tries while it executes an entry. Those of later levels are left out, because replicas of earlier
    /// releases must reach the same verdict.
    /// </summary>
    public static ReadOnlySpan<DecodeOrigin> ForExecution(int level) => level switch
    {
        < BehaviorLevels.CheckedTimers => [FirstLevelCommand, CommandBeforeSixthLevel],
        < BehaviorLevels.NullsKept => [CommandBeforeSixthLevel],
        _ => [Command],
    };
}
