using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Chooses the messages that a replica drops while its disk is nearly full (storage rule 5). Owned by the shard.</summary>
/// <remarks>
/// Entries are dropped, while votes and heartbeats continue. The leader then asks for them with an empty Append after each heartbeat, and
/// sends them again after each rejection. So most of those are dropped too. One rejection is needed, or the leader would take the replica
/// for a slow one, and keep its log for it.
/// </remarks>
internal sealed class LowSpaceFilter(RaftCore core)
{
    private const long RejectionIntervalMs = 10_000;
    private long _rejectsAtMs;

    public bool Drops(in Message message)
    {
        if (!message.Entries.IsEmpty)
            return !BeginsTerm(message);
        if (message.Kind != MessageKind.Append || message.Log == core.Status.Last || message.Log.Index <= core.Status.HardState.Commit)
            return false;
        if (core.Clock.MonotonicMs < _rejectsAtMs)
            return true;
        _rejectsAtMs = core.Clock.MonotonicMs + RejectionIntervalMs;
        return false;
    }

    /// <summary>A new leader confirms no reads until a majority has its first entry. That takes no more room than a vote.</summary>
    private static bool BeginsTerm(in Message append) =>
        append.Entries.Span is [{ Kind: EntryKind.NoOp } first] && first.Term > append.Log.Term;
}
