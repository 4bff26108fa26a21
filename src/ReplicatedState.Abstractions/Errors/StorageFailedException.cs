namespace ReplicatedState;

/// <summary>The data directory can't be used, or a write or sync failed; the message names the file and what to do.</summary>
public sealed class StorageFailedException(string message, Exception? innerException = null)
    : ConsensusException("CONSENSUS_STORAGE_FAILED", message, innerException)
{
    /// <summary>True if another process uses the data directory. The data is intact.</summary>
    public bool IsInUse { get; init; }

    /// <summary>True if the device has no space left for the write, or a quota is used up.</summary>
    public bool IsOutOfSpace { get; init; }

    /// <summary>True if a file couldn't be opened because the process or the system has no free file descriptor.</summary>
    internal bool IsOutOfDescriptors { get; init; }
}
