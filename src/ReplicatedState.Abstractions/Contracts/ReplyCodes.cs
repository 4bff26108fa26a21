namespace ReplicatedState;

/// <summary>Codes that refine a <see cref="ReplyStatus"/>. They are on the wire; earlier releases neither send nor read them.</summary>
internal static class ReplyCodes
{
    /// <summary>
    /// <see cref="ReplyStatus.WindowExceeded"/> for a session's first unacknowledged sequence number. Only acknowledging that number frees
    /// the session, and that also bars it. So no attempt was or will be executed, and the command may go to another session.
    /// </summary>
    public const string NeverExecuted = "never_executed";

    /// <summary>
    /// <see cref="ReplyStatus.Overloaded"/> from a leader that steps down if it loses its quorum, or has just committed the refusal.
    /// Another node would only redirect the command to it.
    /// </summary>
    public const string LeaderBusy = "leader_busy";
}
