using System.Collections.Concurrent;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.Runtime.Apply;

/// <summary>Which of a machine's queries, or of its timers' commands, were quick when they last ran on this node. Any thread.</summary>
/// <remarks>A quick machine may have a rare report or a nightly cleanup. On the shard, that would hold up heartbeats each time.</remarks>
internal sealed class CallTimes(IClock clock)
{
    /// <summary>A call that takes longer is too slow for the shard.</summary>
    public const long QuickUsMax = 1_000;

    /// <summary>Has only calls that have succeeded, so callers can't fill it with unknown ids.</summary>
    private readonly ConcurrentDictionary<uint, bool> _wasQuick = new(concurrencyLevel: 1, capacity: 1);

    /// <summary>Returns a call's id; null for bytes that the machine will refuse.</summary>
    public static uint? IdOf(ReadOnlyMemory<byte> call)
    {
        try
        {
            return GroupMachine.ReadCommandId(call);
        }
        catch (InvalidCommandException)
        {
            return null;
        }
    }

    /// <summary>Whether a call has never run here, or was too slow for the shard.</summary>
    public bool NeedsWorker(uint id) => !_wasQuick.TryGetValue(id, out bool wasQuick) || !wasQuick;

    /// <summary>A call begins. Returns the argument for <see cref="End"/>.</summary>
    public long Begin() => clock.MonotonicUs;

    /// <summary>A call has run.</summary>
    public void End(uint id, ReplyStatus status, long beganUs)
    {
        // A quick rejection says nothing about the time that a result takes.
        bool isQuick = clock.MonotonicUs - beganUs <= QuickUsMax;
        if (NeedsWorker(id) ? isQuick && status == ReplyStatus.Ok : !isQuick)
            _wasQuick[id] = isQuick;
    }
}
