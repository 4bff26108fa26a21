using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Chooses the messages that a replica drops while its disk is nearly full (storage rule 5), or hangs while memory is short. Owned by the
/// shard.
/// </summary>
/// <remarks>
/// Entries are dropped, while votes and heartbeats continue. The leader then asks for them with an empty Append after each heartbeat, and
/// sends them again after each rejection. So most of those are dropped too. Each leader needs one rejection, to learn where the
/// replica's log ends.
/// </remarks>
internal sealed class LowSpaceFilter(RaftCore core)
{
    private const long RejectionIntervalMs = 10_000;
    private (ulong Term, long UntilMs) _silence;

    public bool Drops(in Message message)
    {
        if (!message.Entries.IsEmpty)
            return !OnlyBeginsTerms(message);
        if (message.Kind != MessageKind.Append || message.Log == core.Status.Last || message.Log.Index <= core.Status.HardState.Commit)
            return false;
        if (message.Term <= _silence.Term && core.Clock.MonotonicMs < _silence.UntilMs)
            return true;
        _silence = (message.Term, core.Clock.MonotonicMs + RejectionIntervalMs);
        return false;
    }

    /// <summary>A new leader confirms no reads until a majority has its first entry. That takes no more room than a vote.</summary>
    private static bool OnlyBeginsTerms(in Message append)
    {
        ulong term = append.Log.Term;
        foreach (ref readonly Entry entry in append.Entries.Span)
        {
            if (entry.Kind != EntryKind.NoOp || entry.Term <= term)
                return false;
            term = entry.Term;
        }

        return true;
    }
}
