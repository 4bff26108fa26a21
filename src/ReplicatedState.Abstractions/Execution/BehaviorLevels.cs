namespace ReplicatedState;

/// <summary>
/// The versions of how this library executes log entries. The level in effect is part of a group's log, so that replicas of different
/// releases, and later replays, execute an entry alike.
/// </summary>
/// <remarks>
/// A change to what an entry logs, hashes, stores or replies needs a new level; at lower levels the library keeps the earlier behaviour.
/// The text of a rejection counts too.
/// </remarks>
internal static class BehaviorLevels
{
    /// <summary>The level of the first release, and of every log that names none.</summary>
    public const int Oldest = 1;

    /// <summary>
    /// Random numbers and GUIDs depend on the whole seed. Constructors and setters run in the order that reproduces an argument as it was
    /// sent, and a migration sees the state as it was.
    /// </summary>
    public const int WholeSeed = 2;

    /// <summary>A machine can be removed from the cluster's records.</summary>
    public const int Retirement = 3;

    /// <summary>A kept reply includes the position of the entry that executed its command.</summary>
    public const int PlacesKept = 3;

    /// <summary>A new term extends sessions and idempotency keys by the time since the last entry, instead of renewing them.</summary>
    public const int PausedExpiry = 4;

    /// <summary>
    /// A command that can't be decoded can't be scheduled. Arguments needn't also be readable in the way of <see cref="Oldest"/>. A command
    /// that throws uses up its timers' ids, and one that cancels timers has their bytes for new ones.
    /// </summary>
    public const int CheckedTimers = 4;

    /// <summary>An error of a stream in memory fails its command instead of halting the machine.</summary>
    public const int MalformedInput = 4;

    /// <summary>Random numbers and GUIDs depend on the term too, because a forced recovery reuses the indexes of lost entries.</summary>
    public const int TermInSeed = 5;

    /// <summary>
    /// A null of <c>T?</c> stays null in arguments and migrations, even if <c>T</c> converts implicitly from null, as
    /// <see cref="ReadOnlyMemory{T}"/> does. A timer that only an earlier level can decode fails instead of halting the machine.
    /// </summary>
    public const int NullsKept = 6;

    /// <summary>The newest level that this build supports.</summary>
    public const int Newest = NullsKept;
}
