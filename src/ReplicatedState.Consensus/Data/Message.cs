namespace ReplicatedState.Consensus;

/// <summary>A message from one member of a group to another. <see cref="Kind"/> determines which fields are used.</summary>
/// <remarks>
/// Cluster identity, epoch and wire version aren't part of it: they are checked once per frame, before a message reaches the core.
/// <see cref="Entries"/> is valid as long as the effects or the frame that it came from. To keep the entries longer, copy them and take a
/// reference to each.
/// </remarks>
public struct Message
{
    /// <summary>The kind of the message.</summary>
    public MessageKind Kind;

    /// <summary>The group.</summary>
    public GroupId Group;

    /// <summary>The sender.</summary>
    public RaftId From;

    /// <summary>The receiver.</summary>
    public RaftId To;

    /// <summary>The sender's term. In a pre-vote and a granted answer to it: the term of the planned campaign.</summary>
    public ulong Term;

    /// <summary>
    /// Append: the position before the entries. PreVote and Vote: the end of the candidate's log. AppendResponse: the durable index, or in
    /// a rejection the refused index, with <see cref="Hint"/>. ReadIndexResponse: the read index. Removed: the sender's commit position.
    /// HeartbeatResponse that rejects: the end of the member's log, which is shorter than what it acknowledged.
    /// </summary>
    public LogPosition Log;

    /// <summary>
    /// Append and Heartbeat: the leader's commit index, in a Heartbeat capped at <see cref="Match"/>. PreVote and Vote: the candidate's,
    /// for information.
    /// </summary>
    public ulong Commit;

    /// <summary>Append: the entries.</summary>
    public ReadOnlyMemory<Entry> Entries;

    /// <summary>Responses: whether the request is rejected.</summary>
    public bool Reject;

    /// <summary>
    /// AppendResponse that rejects: the position that the leader should probe next. Heartbeat: the leader's commit index, without a term,
    /// if <see cref="Commit"/> is capped. It only shows the receiver that it lags; earlier releases ignore it.
    /// </summary>
    public LogPosition Hint;

    /// <summary>Vote: the leader ordered the campaign, so leader stickiness doesn't apply.</summary>
    public bool LeadershipTransfer;

    /// <summary>
    /// Heartbeat: the latest round of reads. HeartbeatResponse: the same number, which confirms that round and all before it.
    /// </summary>
    public ulong ReadRound;

    /// <summary>
    /// ReadIndex and ReadIndexResponse: the request that is meant. TransferRequest: the target, in <see cref="ReadContext.Origin"/>.
    /// </summary>
    public ReadContext Read;

    /// <summary>Snapshot: the metadata of the offered snapshot.</summary>
    public SnapshotMeta? Snapshot;

    /// <summary>Responses to the leader: the voter's wall clock in Unix milliseconds when it answered. 0 where unknown.</summary>
    /// <remarks>The leader uses that of an AppendResponse only while it has no other.</remarks>
    public long WallClockMs;

    /// <summary>
    /// Heartbeat and Append: the leader's monotonic clock when it sent the message. Their responses echo it, so that a lease counts from
    /// sending. 0 where unknown.
    /// </summary>
    public long SentAtMs;

    /// <summary>
    /// HeartbeatResponse and AppendResponse: after the leader's message, the sender grants no vote to another candidate for this many
    /// milliseconds. 0 for no promise.
    /// </summary>
    public int PromiseMs;

    /// <summary>
    /// HeartbeatResponse: the member's priority. Heartbeat: how many healthy voters should campaign before the receiver if the leader
    /// fails.
    /// </summary>
    public int Priority;

    /// <summary>Heartbeat: the last index that the receiver has acknowledged as durable in this term.</summary>
    public ulong Match;

    /// <summary>HeartbeatResponse: the hash of the member's state machine. Written and read by the executors, not by the core.</summary>
    public HashCheckpoint Applied;

    /// <summary>ReadIndex: the leader may answer by its lease; see <see cref="ReadMode.Lease"/>.</summary>
    public bool ByLease;

    /// <inheritdoc/>
    public override readonly string ToString() =>
        $"{From}->{To} {Kind} term {Term} log {Log} commit {Commit} entries {Entries.Length}{(Reject ? " reject" : "")}";
}
