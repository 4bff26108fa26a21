using System.Collections.Concurrent;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Which of a machine's queries were quick when they last ran. Any thread.</summary>
/// <remarks>A quick machine may have a rare report. On the shard, that would hold up the leader's heartbeats each time.</remarks>
internal sealed class QueryTimes
{
    /// <summary>Has only queries that have succeeded, so callers can't fill it with unknown ids.</summary>
    private readonly ConcurrentDictionary<uint, bool> _wasQuick = new(concurrencyLevel: 1, capacity: 1);

    /// <summary>Returns a query's id; null for another call, or for bytes that the machine will refuse.</summary>
    public static uint? IdOf(NodeRequest query)
    {
        if (query.Kind != RequestKind.Query || query is QueryBarrier)
            return null;
        try
        {
            return GroupMachine.ReadCommandId(query.Payload.Memory);
        }
        catch (InvalidCommandException)
        {
            return null;
        }
    }

    /// <summary>Whether a query has never run here, or was too slow for the shard.</summary>
    public bool NeedsWorker(uint id) => !_wasQuick.TryGetValue(id, out bool wasQuick) || !wasQuick;

    /// <summary>A query has run.</summary>
    public void Count(uint id, ReplyStatus status, long elapsedUs)
    {
        // A quick rejection says nothing about the time that a result takes.
        bool isQuick = elapsedUs <= ApplyBatch.SliceUsMax;
        if (NeedsWorker(id) ? isQuick && status == ReplyStatus.Ok : !isQuick)
            _wasQuick[id] = isQuick;
    }
}
