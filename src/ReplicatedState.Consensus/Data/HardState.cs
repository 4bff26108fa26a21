namespace ReplicatedState.Consensus;

/// <summary>The state that must survive a crash, besides the log.</summary>
/// <param name="Term">The latest term seen.</param>
/// <param name="Vote">The candidate that this node voted for in that term.</param>
/// <param name="Commit">
/// A lower bound of the commit index. It is written with other changes, and by itself only with <see cref="CoreConfig.StoresCommit"/>.
/// </param>
public readonly record struct HardState(ulong Term, RaftId Vote, ulong Commit);
