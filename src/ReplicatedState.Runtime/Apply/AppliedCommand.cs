namespace ReplicatedState.Runtime.Apply;

/// <summary>The command of an applied entry.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Status">Its outcome; null if it didn't run, because it was a repetition, or was refused for its session or key.</param>
/// <param name="TimersUs">The time of the timers that fired before it.</param>
/// <param name="ResultBytes">The size of its reply, if it ran.</param>
internal readonly record struct AppliedCommand(uint Id, ReplyStatus? Status, long TimersUs, int ResultBytes = 0);
