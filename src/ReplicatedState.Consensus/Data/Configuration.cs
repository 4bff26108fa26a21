using System.Collections.Immutable;
using System.Runtime.CompilerServices;

namespace ReplicatedState.Consensus;

/// <summary>The members of a group. Each configuration entry carries all of them.</summary>
/// <remarks>
/// Immutable; every list is sorted. A configuration with outgoing voters is joint: it needs a majority of both sets of voters (Raft
/// dissertation 4.3).
/// </remarks>
/// <param name="Voters">The voters; in a joint configuration, the incoming ones.</param>
/// <param name="OutgoingVoters">The outgoing voters; empty unless the configuration is joint.</param>
/// <param name="Learners">The members that get the log and count in no quorum.</param>
/// <param name="AutoLeave">Whether the leader leaves the joint configuration by itself when it is committed.</param>
public sealed record Configuration(
    ImmutableArray<RaftId> Voters,
    ImmutableArray<RaftId> OutgoingVoters,
    ImmutableArray<RaftId> Learners,
    bool AutoLeave = false)
{
    /// <summary>The maximum number of members, voters and learners together.</summary>
    public const int MembersMax = 1024;

    /// <summary>Leaders go through the members at every tick. A field would be copied by <c>with</c>, and be wrong in the copy.</summary>
    private static readonly ConditionalWeakTable<Configuration, StrongBox<ImmutableArray<RaftId>>> AllMembers = [];

    /// <summary>Outgoing voters that become learners when the joint configuration is left.</summary>
    public ImmutableArray<RaftId> LearnersNext { get; init; } = [];

    /// <summary>Learners, current or next, that the leader promotes to voters when they have caught up.</summary>
    public ImmutableArray<RaftId> AutoPromote { get; init; } = [];

    /// <summary>No members: the group hasn't been formed.</summary>
    public static Configuration Empty { get; } = new([], [], []);

    /// <summary>
    /// An increasing number that the proposer sets and the core ignores. A node stores the index of the system group's entry that the
    /// configuration follows.
    /// </summary>
    public ulong Revision { get; init; }

    /// <summary>Whether both sets of voters must agree.</summary>
    public bool IsJoint => !OutgoingVoters.IsEmpty;

    /// <summary>Creates a configuration of voters only.</summary>
    public static Configuration Of(IEnumerable<RaftId> voters) => new([.. voters.Order()], [], []);

    /// <summary>Whether a node is a voter of either set.</summary>
    public bool IsVoter(RaftId id) => Voters.Contains(id) || OutgoingVoters.Contains(id);

    /// <summary>
    /// Whether a node is a voter of either set, or a learner. (The nodes in <see cref="LearnersNext"/> are still voters.)
    /// </summary>
    public bool IsMember(RaftId id) => IsVoter(id) || Learners.Contains(id);

    /// <summary>Whether a quorum of the voters has a property; a joint configuration needs a majority of both sets.</summary>
    public bool HasQuorum(Predicate<RaftId> which)
    {
        ArgumentNullException.ThrowIfNull(which);
        return JointQuorum.Count(this, new Ballots(which)) == ElectionResult.Won;
    }

    /// <summary>All members, each once, sorted.</summary>
    public ImmutableArray<RaftId> Members() => AllMembers.GetValue(this, static of =>
        new([.. of.Voters.Concat(of.OutgoingVoters).Concat(of.Learners).Distinct().Order()])).Value;

    /// <inheritdoc/>
    public bool Equals(Configuration? other) =>
        other is not null
        && Voters.SequenceEqual(other.Voters)
        && OutgoingVoters.SequenceEqual(other.OutgoingVoters)
        && Learners.SequenceEqual(other.Learners)
        && LearnersNext.SequenceEqual(other.LearnersNext)
        && AutoPromote.SequenceEqual(other.AutoPromote)
        && AutoLeave == other.AutoLeave
        && Revision == other.Revision;

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Voters.Length, OutgoingVoters.Length, Learners.Length, AutoLeave);

    /// <inheritdoc/>
    public override string ToString() =>
        $"voters=({string.Join(' ', Voters)})"
        + (IsJoint ? $"&&({string.Join(' ', OutgoingVoters)})" : "")
        + (Learners.IsEmpty ? "" : $" learners=({string.Join(' ', Learners)})")
        + (LearnersNext.IsEmpty ? "" : $" learners_next=({string.Join(' ', LearnersNext)})")
        + (AutoPromote.IsEmpty ? "" : $" promote=({string.Join(' ', AutoPromote)})")
        + (AutoLeave ? " autoleave" : "");

    private readonly struct Ballots(Predicate<RaftId> which) : JointQuorum.IBallots
    {
        public bool? Of(RaftId voter) => which(voter);
    }
}
