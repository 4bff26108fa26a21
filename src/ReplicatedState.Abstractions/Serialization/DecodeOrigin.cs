namespace ReplicatedState.Serialization;

/// <summary>Where encoded bytes come from. It determines which deviations a generated decoder accepts.</summary>
public enum DecodeOrigin
{
    /// <summary>
    /// The arguments of a command. Nil is rejected for a non-null type. Unknown members and arguments are rejected too: a replica that
    /// skips data which a newer one uses would diverge from it. Earlier behaviour levels have origins of their own for a few types.
    /// </summary>
    Command,

    /// <summary>The arguments of a query. Nil is rejected for a non-null type; unknown members and arguments are skipped.</summary>
    Query,

    /// <summary>A result, read by a client that may be older than the node. Unknown members are skipped.</summary>
    Reply,

    /// <summary>
    /// State that this machine, or an older version of it, wrote. Unknown members are rejected, because skipping them would lose data.
    /// </summary>
    Snapshot,

    /// <summary>
    /// The arguments of a command that is executed at behaviour level 1. As <see cref="Command"/>, but constructors and setters run as on
    /// the replicas that executed it first.
    /// </summary>
    FirstLevelCommand,

    /// <summary>
    /// State that a migration at behaviour level 1 reads. As <see cref="Snapshot"/>, but constructors and setters run as on the replicas
    /// that executed it first.
    /// </summary>
    FirstLevelSnapshot,

    /// <summary>
    /// The arguments of a command that is executed at behaviour levels 2 to 5. As <see cref="Command"/>, but a null of <c>T?</c> becomes a
    /// value if <c>T</c> converts implicitly from null. Level 1 does that too.
    /// </summary>
    CommandBeforeSixthLevel,

    /// <summary>
    /// State that a migration at behaviour levels 2 to 5 reads. As <see cref="Snapshot"/>, with the conversion of
    /// <see cref="CommandBeforeSixthLevel"/>.
    /// </summary>
    SnapshotBeforeSixthLevel,

    /// <summary>
    /// The arguments of a command that a leader checks at behaviour level 1. As <see cref="FirstLevelCommand"/>, but an object that lacks
    /// an init-only member is rejected, because it would halt a replica of the first release.
    /// </summary>
    FirstReleaseCommand,
}
