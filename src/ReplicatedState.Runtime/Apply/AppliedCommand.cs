namespace ReplicatedState.Runtime.Apply;

/// <summary>The command of an applied entry.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Status">Its outcome; null if it didn't run, because it was a repetition, or was refused for its session or key.</param>
internal readonly record struct AppliedCommand(uint Id, ReplyStatus? Status);
