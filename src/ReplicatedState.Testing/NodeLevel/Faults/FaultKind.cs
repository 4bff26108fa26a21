namespace ReplicatedState.Testing.NodeLevel;

/// <summary>
/// The kinds of faults in a simulation of whole nodes. <see cref="SimulatedFault"/> distinguishes more cases, and counts what really
/// happened.
/// </summary>
/// <remarks>
/// Each kind describes its <see cref="FaultSetting"/>. Unless stated otherwise, the value is the mean time between two faults, in
/// microseconds.
/// </remarks>
public enum FaultKind
{
    /// <summary>A stream between two nodes breaks by itself.</summary>
    BrokenStream,

    /// <summary>
    /// Links are cut for a while: those of one node, those between two halves, one direction of a link, or all except those of a ring.
    /// </summary>
    Partition,

    /// <summary>A node loses power, between two turns or in the middle of an operation on its disk.</summary>
    PowerCut,

    /// <summary>A node is paused by its operating system for 10 ms to 3 s.</summary>
    Pause,

    /// <summary>A node's process ends, while its host continues to run.</summary>
    ProcessKill,

    /// <summary>A write or a sync fails with an I/O error.</summary>
    DiskFailure,

    /// <summary>Syncs of a disk take up to half a second for a while.</summary>
    SlowDisk,

    /// <summary>
    /// A disk has little free space for a while, or none. The detail is the number of free bytes below which nodes refuse writes; with 0
    /// they write until the disk is full.
    /// </summary>
    ShortSpace,

    /// <summary>A wall clock is changed, or stops for a while.</summary>
    WallClock,

    /// <summary>Clocks run too fast or too slow. The value is the maximum deviation in parts per million.</summary>
    ClockDrift,

    /// <summary>A link goes down and up in quick succession.</summary>
    FlappingLink,

    /// <summary>Frames arrive with a flipped bit. The value is the number of such frames in a million.</summary>
    CorruptedFrame,

    /// <summary>
    /// One disk loses its integrity. This is detected but not survived, so the run ends with the other nodes. The value is the time of the
    /// damage, in microseconds from the start. The detail is 1 for a write that goes to another place, and 0 for a flipped bit in synced
    /// data.
    /// </summary>
    DiskDamage,

    /// <summary>
    /// Operators add, promote, remove, wipe and readmit nodes, transfer leadership and order snapshots. The value is the mean time between
    /// two orders, in microseconds. The detail is the number of additional nodes that can be added.
    /// </summary>
    Operators,

    /// <summary>
    /// One follower's disk is replaced by an earlier copy of itself. This is detected but not survived, so the run ends with the other
    /// nodes. The value is the time at which the copy is made, in microseconds from the start.
    /// </summary>
    RestoredBackup,

    /// <summary>
    /// One replica of the simulation's own machine executes one command wrongly. The value is the time, in microseconds from the start. The
    /// detail is 1 if other faults go on meanwhile, and 0 if they pause until the replica is found.
    /// </summary>
    Divergence,

    /// <summary>
    /// Nodes are restarted one after the other with a binary that has the machine's next version, and sometimes with the old one again,
    /// before and after the version is in effect. This requires a next version. The simulation's own machine has one, and a user's machine
    /// gets one by <see cref="SimulatedCluster{TMachine}.UpgradeTo{TNext}"/>. The value is the mean time between two steps of the upgrade,
    /// in microseconds. The detail is 1 if the version takes effect automatically when all nodes have it, and 0 if operators order it. It
    /// isn't combined with <see cref="Operators"/>, <see cref="RestoredBackup"/> and <see cref="Divergence"/>, which take precedence.
    /// </summary>
    VersionUpgrade,

    /// <summary>
    /// One of three replicas of the simulation's own machine gets a wrong state, and while it is in quarantine, so does that of the leader.
    /// Then no majority agrees on a hash until an operator chooses the state to keep. The value is the time, in microseconds from the
    /// start. It isn't combined with <see cref="DiskDamage"/>, <see cref="Operators"/>, <see cref="RestoredBackup"/>,
    /// <see cref="Divergence"/> and <see cref="VersionUpgrade"/>, which take precedence.
    /// </summary>
    Standoff,

    /// <summary>
    /// Nodes whose release of the library knows only the oldest behaviour level form the cluster. They are restarted one after the other
    /// with a release that knows the newest one, and sometimes with the earlier release again, before and after the level has risen. The
    /// value is the mean time between two steps of the roll-out, in microseconds. The detail is 1 if the level rises automatically when all
    /// nodes know it, and 0 if operators order it. In a run with <see cref="VersionUpgrade"/>, the detail of that applies to both. It isn't
    /// combined with <see cref="Operators"/>, <see cref="RestoredBackup"/>, <see cref="Divergence"/> and <see cref="Standoff"/>, which take
    /// precedence.
    /// </summary>
    ReleaseUpgrade,
}
