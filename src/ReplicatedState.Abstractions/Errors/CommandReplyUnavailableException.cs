namespace ReplicatedState;

/// <summary>The command was executed exactly once, but its reply was too large to be sent, queued, or kept for a retry.</summary>
/// <remarks>That reply may have been a rejection or a failure.</remarks>
public sealed class CommandReplyUnavailableException(string message, Exception? innerException = null)
    : ConsensusException("CONSENSUS_REPLY_UNAVAILABLE", message, innerException)
{
}
