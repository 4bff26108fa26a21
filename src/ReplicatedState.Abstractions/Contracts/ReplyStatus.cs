namespace ReplicatedState;

/// <summary>How a call to a machine ended. The numbers are part of the wire format.</summary>
public enum ReplyStatus : byte
{
    /// <summary>The command was executed or the query answered; the body is the result.</summary>
    Ok = 0,

    /// <summary>The command threw <see cref="CommandRejectedException"/>.</summary>
    Rejected = 1,

    /// <summary>The command or query threw another exception.</summary>
    Failed = 2,

    /// <summary>Not executed: another node is the leader.</summary>
    NotLeader = 3,

    /// <summary>Not executed: the node knows of no leader.</summary>
    NoLeader = 4,

    /// <summary>Not executed: a bounded queue is full.</summary>
    Overloaded = 5,

    /// <summary>It is not known whether the command was executed.</summary>
    OutcomeUnknown = 6,

    /// <summary>Not executed by this attempt: the group doesn't know the session.</summary>
    SessionExpired = 7,

    /// <summary>Not executed by this attempt: the client has already acknowledged the reply to this sequence number.</summary>
    AlreadyAcknowledged = 8,

    /// <summary>Not executed by this attempt: the session has too many unacknowledged commands, or bytes of replies.</summary>
    WindowExceeded = 9,

    /// <summary>Executed once; the reply was too large to be sent, queued, or kept for a retry.</summary>
    ReplyUnavailable = 10,

    /// <summary>Not executed: the machine has no such command or query.</summary>
    UnknownCommand = 11,

    /// <summary>Not executed: the arguments can't be decoded.</summary>
    InvalidCommand = 12,

    /// <summary>Not executed: the cluster has no such machine.</summary>
    UnknownMachine = 13,

    /// <summary>Not executed: the command is too large.</summary>
    PayloadTooLarge = 14,

    /// <summary>Not executed on this node: its replica of the machine has stopped applying commands.</summary>
    MachineHalted = 15,

    /// <summary>Not executed: the node is stopping.</summary>
    NodeStopped = 16,

    /// <summary>Not executed: the deadline passed before the command was proposed, or before the query could be answered.</summary>
    DeadlineExceeded = 17,

    /// <summary>Not answered: the query's consistency is unknown or malformed, or its session token was not issued by the group.</summary>
    InvalidConsistency = 18,

    /// <summary>Not answered: the state is older than the query's bound, and there is no leader to ask.</summary>
    StaleRead = 19,

    /// <summary>Not answered: the result of a paged query is larger than the node's limit.</summary>
    ResultTooLarge = 20,

    /// <summary>Not answered: the node doesn't have this page, or has dropped it.</summary>
    PageUnavailable = 21,

    /// <summary>Not answered: a watch requested events that are no longer kept.</summary>
    TooFarBehind = 22,

    /// <summary>Not executed: the caller's role doesn't permit the call.</summary>
    AccessDenied = 23,

    /// <summary>Not executed: the node doesn't know the caller.</summary>
    Unauthenticated = 24,
}
