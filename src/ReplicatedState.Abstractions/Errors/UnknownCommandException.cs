namespace ReplicatedState;

/// <summary>The machine has no command or query with that id or name. The call was not executed.</summary>
public sealed class UnknownCommandException(string message, Exception? innerException = null)
    : ConsensusException("CONSENSUS_UNKNOWN_COMMAND", message, innerException)
{
    /// <summary>Whether the command is retired: it isn't accepted, but is decoded and executed if it is in the log.</summary>
    internal bool IsRetired { get; init; }
}
