namespace ReplicatedState.Runtime.Node;

/// <summary>Why no snapshot of a machine's state can be taken. The machine continues, and its log is kept.</summary>
/// <param name="Index">The last entry that the captured state had applied; if there is none, that of the newest snapshot.</param>
/// <param name="Sentence">The member of the state, what went wrong, and what to do.</param>
public sealed record SnapshotTrouble(ulong Index, string Sentence)
{
    /// <summary>Whether the disk is the cause, and not the state.</summary>
    internal bool IsLackOfSpace { get; init; }
}
