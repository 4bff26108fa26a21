using ReplicatedState.Consensus;
using ReplicatedState.Timers;

namespace ReplicatedState.Runtime.Apply;

// Timers need no entries of their own. Log time alone decides when a timer is due, and every entry carries it. So a timer fires once and at
// the same position of the log on every replica, like a command, no matter which node leads or crashes.
public sealed partial class GroupMachine
{
    /// <summary>
    /// At most this many timers fire before one entry. The others wait for the next entry, so that a backlog doesn't hold up everything
    /// else.
    /// </summary>
    private const int FiredPerEntryMax = 256;

    private long _timersUs;

    /// <summary>Null if the machine doesn't belong to a node.</summary>
    internal TimerTimes? TimerTimes { get; init; }

    /// <summary>Whether the timers that fire before an entry may take too long for the shard.</summary>
    internal bool HasSlowTimersBefore(in Entry entry) =>
        NextTimerMs <= entry.LogTimeMs && TimerTimes?.NeedWorker(_effects.Timers.DueBy(entry.LogTimeMs)) == true;

    /// <summary>Runs the timers that are due by the entry's log time, before the entry. False if one of them halted the machine.</summary>
    private bool TryFireTimers(in Entry entry)
    {
        _timersUs = 0;
        ulong lastId = _effects.Timers.LastId;
        for (int ordinal = 1; ordinal <= FiredPerEntryMax && _effects.Timers.TakeDue(entry.LogTimeMs, lastId) is { } call; ordinal++)
        {
            if (!TryFire(entry, ordinal, call))
                return false;
        }

        return true;
    }

    private bool TryFire(in Entry entry, int ordinal, ScheduledCall call)
    {
        var timer = new TimerId(call.Id);
        try
        {
            uint commandId = ReadCommandId(call.Command);
            long beganUs = TimerTimes?.Begin() ?? 0;
            if (!TryRun(entry, ordinal, timer, call.Caller, call.Command, out ReplyStatus status, out string? localMessage))
                return false;
            _timersUs += TimerTimes?.End(commandId, status, beganUs) ?? 0;
            var reply = new ReplicatedReply(status, _reply.WrittenSpan);
            _hash.AppendTimer(entry, commandId, reply);
            Counts?.Add(commandId, status);
            _observer.OnTimerFired(entry.Index, timer, reply.ToNodeReply(entry.Index, entry.Term, localMessage));
            return true;
        }
        catch (InvalidCommandException exception)
        {
            return Halt(
                entry.Index,
                $"the command of timer {call.Id} can't be decoded, so what the other replicas made of it is not known; "
                + "install the binary that set it, and restart",
                exception);
        }
    }
}
