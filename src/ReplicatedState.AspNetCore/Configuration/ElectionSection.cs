namespace ReplicatedState.AspNetCore;

/// <summary>Which nodes may lead, and which are preferred: keys <c>election.*</c>.</summary>
public sealed class ElectionSection
{
    /// <summary>Whether this node campaigns by itself. If false, it votes and stores the log, and others lead. Default: true.</summary>
    public bool Enabled { get; set; } = true;

    /// <summary>The same setting as <see cref="RaftSection.PreVote"/>. If both are set, they must agree.</summary>
    public bool? PreVote { get; set; }

    /// <summary>
    /// Whether each election timeout is a random value between <see cref="RaftSection.ElectionTimeoutMin"/> and
    /// <see cref="RaftSection.ElectionTimeoutMax"/>. If false, it is always the shorter one. Null, the default: random if the two differ.
    /// </summary>
    public bool? RandomizedTimeout { get; set; }

    /// <summary>Whether <see cref="Priority"/> is used. Default: false.</summary>
    public bool PriorityElection { get; set; }

    /// <summary>
    /// How much this node is preferred as leader, 0 or more. Of the healthy voters, the one with the highest priority campaigns first, and
    /// a leader transfers leadership to a voter with a higher priority after a while. Default: 0.
    /// </summary>
    public int Priority { get; set; }

    /// <summary>
    /// The zones that should lead, the best first; equal on all nodes. A node's label <c>zone</c> counts before its <see cref="Priority"/>.
    /// Default: none.
    /// </summary>
    public IList<string> PreferredZones { get; } = [];

    /// <summary>
    /// How long after a message from the leader a voter grants no vote to another candidate. This is always
    /// <see cref="RaftSection.ElectionTimeoutMin"/>: a longer value has no further effect, and a shorter one is refused. Zero, the default:
    /// the same.
    /// </summary>
    public TimeSpan LeaderStickiness { get; set; }
}
