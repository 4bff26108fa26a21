namespace ReplicatedState.Consensus;

/// <summary>The limits and timeouts of one core. Timeouts are in ticks; the caller decides how long a tick lasts.</summary>
public sealed record CoreConfig
{
    /// <summary>The id of this node.</summary>
    public required RaftId Self { get; init; }

    /// <summary>The id of the group.</summary>
    public GroupId Group { get; init; }

    /// <summary>Ticks between heartbeats; 1 or more.</summary>
    public int HeartbeatTicks { get; init; } = 2;

    /// <summary>The shortest election timeout in ticks; more than <see cref="HeartbeatTicks"/>.</summary>
    public int ElectionTicksMin { get; init; } = 20;

    /// <summary>The longest election timeout in ticks, inclusive.</summary>
    public int ElectionTicksMax { get; init; } = 40;

    /// <summary>
    /// Whether a pre-vote precedes each campaign, so that a node that can't win doesn't raise the term (dissertation 9.6).
    /// </summary>
    public bool PreVote { get; init; } = true;

    /// <summary>
    /// Whether a leader steps down when it hears from no quorum within <see cref="ElectionTicksMin"/>. Followers that hear a leader
    /// also ignore the vote requests of other nodes.
    /// </summary>
    public bool CheckQuorum { get; init; } = true;

    /// <summary>
    /// Ticks after a restart during which the node neither votes nor campaigns, except in a transfer of leadership; 0 where leases
    /// are off. A node whose stored term is 0 doesn't wait.
    /// </summary>
    public int AbstainTicks { get; init; }

    /// <summary>
    /// After a message from the leader, a follower grants no vote to another candidate for this many milliseconds of its own monotonic
    /// clock. 0 turns leases off. At most <see cref="ElectionTicksMin"/>.
    /// </summary>
    /// <remarks>
    /// To lower the value, keep the old <see cref="AbstainTicks"/> for the first restart: the node may have given a promise of the old
    /// length before it stopped.
    /// </remarks>
    public int LeasePromiseMs { get; init; }

    /// <summary>
    /// By how much, in thousandths, one node's monotonic clock may gain on another's. Crystals differ by 0.1 ‰, clocks that are being
    /// slewed by 0.5 ‰.
    /// </summary>
    public int MaxClockDriftPerMille { get; init; } = 10;

    /// <summary>The length of a tick in milliseconds; 0 where unknown. Only leases use it: each lease is shortened by one tick.</summary>
    public int TickMs { get; init; }

    /// <summary>The preference for this voter as leader, 0 or more. Where no voter is preferred, all have the same value.</summary>
    /// <remarks>
    /// Among the healthy voters, the one with the highest priority campaigns first. A leader transfers leadership to a voter of higher
    /// priority that has been healthy for a while. Priority never outweighs the log: only a candidate whose log is up to date is elected.
    /// </remarks>
    public int Priority { get; init; }

    /// <summary>Whether the election timer starts campaigns. Where false, the node campaigns only when it is told to.</summary>
    public bool MayCampaign { get; init; } = true;

    /// <summary>
    /// Whether a higher commit index is synced at once, before its entries are applied. Otherwise it is written with the next entry, term
    /// or vote, and a restarted node applies the last entries of an idle group again only when it has heard a leader.
    /// </summary>
    public bool StoresCommit { get; init; }

    /// <summary>The maximum number of entries in one Append.</summary>
    public int AppendEntriesMax { get; init; } = 64;

    /// <summary>The maximum number of bytes in one Append. One entry always fits.</summary>
    public long AppendBytesMax { get; init; } = 256 * 1024;

    /// <summary>The maximum number of unacknowledged Appends with entries per follower; 1 turns pipelining off.</summary>
    public int InflightMessagesMax { get; init; } = 32;

    /// <summary>
    /// Takes the place of <see cref="InflightMessagesMax"/>, if it is higher, while the unacknowledged entries have less than 1 MiB. A long
    /// round trip needs many messages, but they shouldn't queue much more on a slow link.
    /// </summary>
    public int InflightSmallMessagesMax { get; init; }

    /// <summary>The maximum number of bytes in unacknowledged entries per follower; 0 for no limit.</summary>
    public long InflightBytesMax { get; init; } = 8 * 1024 * 1024;

    /// <summary>
    /// The maximum number of bytes in proposals that aren't committed yet. Further commands get <see cref="ProposeOutcome.Busy"/>.
    /// </summary>
    public long UncommittedBytesMax { get; init; } = 64 * 1024 * 1024;

    /// <summary>
    /// The maximum number of bytes in committed proposals that aren't applied yet. Beyond it, commands get
    /// <see cref="ProposeOutcome.Busy"/>.
    /// </summary>
    public long UnappliedBytesMax { get; init; } = 64 * 1024 * 1024;

    /// <summary>The number of entries that a learner may lack when it becomes a voter. See also <see cref="KeepUpTicks"/>.</summary>
    public int CaughtUpEntriesMax { get; init; } = 1024;

    /// <summary>
    /// A member that stores entries within this many ticks may become a voter, or get leadership for its priority, however many it lacks
    /// (dissertation 4.2.1). Under load, a distant member always lacks those of one round trip. 0: only numbers of entries count.
    /// </summary>
    public int KeepUpTicks { get; init; }

    /// <summary>The maximum number of reads that wait for confirmation. Further reads fail at once.</summary>
    public int PendingReadsMax { get; init; } = 65536;

    /// <summary>
    /// For scenario files of other projects, which begin with a log and no hard state. On a real disk, that would be a lost vote.
    /// </summary>
    internal bool MayLackHardState { get; init; }

    /// <summary>
    /// For scenario files of other projects, which promote nodes that the leader has never heard from. In a real group, that would cost
    /// availability.
    /// </summary>
    internal bool MayAddVotersUnseen { get; init; }

    /// <summary>Checks that the values are in range and fit together.</summary>
    /// <exception cref="ArgumentException">A value is out of range or contradicts another; the message names it.</exception>
    public void Validate()
    {
        Require(!Self.IsNone, "Self must not be 0");
        Require(HeartbeatTicks >= 1, "HeartbeatTicks must be at least 1");
        Require(ElectionTicksMin > HeartbeatTicks, "ElectionTicksMin must be more than HeartbeatTicks");
        Require(ElectionTicksMax >= ElectionTicksMin, "ElectionTicksMax must not be less than ElectionTicksMin");
        Require(AbstainTicks >= 0, "AbstainTicks must not be negative");
        Require(Priority >= 0, "Priority must not be negative");
        Require(LeasePromiseMs >= 0, "LeasePromiseMs must not be negative");
        Require(MaxClockDriftPerMille is >= 0 and < 1000, "MaxClockDriftPerMille must be from 0 to 999");
        if (LeasePromiseMs > 0)
            ValidateLeases();
        Require(AppendEntriesMax >= 1, "AppendEntriesMax must be at least 1");
        Require(InflightMessagesMax >= 1, "InflightMessagesMax must be at least 1");
        Require(CaughtUpEntriesMax >= 0, "CaughtUpEntriesMax must not be negative");
        Require(KeepUpTicks >= 0, "KeepUpTicks must not be negative");
        Require(PendingReadsMax >= 1, "PendingReadsMax must be at least 1");
        Require(
            AppendBytesMax >= 0 && InflightBytesMax >= 0 && UncommittedBytesMax >= 0 && UnappliedBytesMax >= 0,
            "byte limits must not be negative");
    }

    private void ValidateLeases()
    {
        Require(CheckQuorum, "leases need CheckQuorum: without it, followers that hear a leader still vote for other candidates");
        Require(TickMs >= 1, "leases need TickMs");
        Require(
            LeasePromiseMs <= (long)ElectionTicksMin * TickMs,
            "LeasePromiseMs must not be more than ElectionTicksMin: after a leader fails, "
            + "no other node could be elected until the promises have expired");
        // Two ticks of tolerance: the first tick may come at once, and one may come late.
        Require(
            (AbstainTicks - 2L) * TickMs >= LeasePromiseMs,
            "AbstainTicks must be at least two ticks longer than LeasePromiseMs: a restarted node has forgotten its promise to the leader");
    }

    private static void Require(bool condition, string sentence)
    {
        if (!condition)
            throw new ArgumentException($"Core configuration: {sentence}.");
    }
}
