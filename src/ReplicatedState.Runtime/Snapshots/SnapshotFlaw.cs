namespace ReplicatedState.Runtime.Snapshots;

/// <summary>Why a state couldn't be encoded, or read back.</summary>
/// <param name="Cause">The reason, which may quote an exception of the application.</param>
internal sealed record SnapshotFlaw(string Cause)
{
    /// <summary>The state itself may be sound.</summary>
    public static SnapshotFlaw LackOfMemory { get; } =
        new("the heap has no room to encode the state and to read it into a second machine")
        {
            Remedy = "Raise the process's memory limit"
        };

    /// <summary>What an operator can do.</summary>
    public string Remedy { get; init; } = "Correct the type and install that binary on every node";

    /// <summary>Names an inexactly written value, if there is one, as the likely cause.</summary>
    public SnapshotFlaw Blaming(string? inexactValue) => inexactValue is null || this == LackOfMemory
        ? this
        : new($"The state contains {inexactValue}. {Cause}") { Remedy = "Replace that value with a command" };
}
