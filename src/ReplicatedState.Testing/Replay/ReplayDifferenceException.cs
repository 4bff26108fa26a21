namespace ReplicatedState.Testing;

/// <summary>A build doesn't do what a backup has recorded. The inner exception is what the machine threw, if anything.</summary>
public sealed class ReplayDifferenceException(string message, ulong index, Exception? innerException) : Exception(message, innerException)
{
    /// <summary>The entry at which the difference was found.</summary>
    public ulong Index => index;
}
