namespace ReplicatedState;

/// <summary>
/// Thrown by a command to reject the call. The code and the message are replicated, and the caller receives them in this exception.
/// </summary>
/// <remarks>The machine defines the code, such as <c>insufficient_funds</c>; see <see cref="RejectionCode"/>.</remarks>
public sealed class CommandRejectedException(string rejectionCode, string message)
    : ConsensusException("CONSENSUS_COMMAND_REJECTED", message)
{
    /// <summary>The machine's own code for the rejection.</summary>
    public string RejectionCode { get; } = rejectionCode ?? ""; // a null would fail on every replica when the reply is written
}
