namespace ReplicatedState;

/// <summary>The machine has no command or query with that id or name. The call was not executed.</summary>
public sealed class UnknownCommandException(string message, Exception? innerException = null)
    : ConsensusException("CONSENSUS_UNKNOWN_COMMAND", message, innerException)
{
    /// <summary>Whether the command was decoded, and is refused only because it is retired.</summary>
    internal bool IsRetired { get; init; }
}
