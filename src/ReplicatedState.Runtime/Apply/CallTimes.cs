using System.Collections.Concurrent;

namespace ReplicatedState.Runtime.Apply;

/// <summary>Which of a machine's commands, or of its queries, are quick enough for the shard on this node. Any thread.</summary>
/// <remarks>
/// A quick machine may have a rare report or a nightly cleanup, which would hold up the shard's heartbeats. A slow run is made up for by
/// one quick run for each of its milliseconds. So a frequent call soon recovers from a pause of the process, and a rare one stays away.
/// </remarks>
/// <param name="onSlow">Gets the id of each slow run, and its microseconds.</param>
internal sealed class CallTimes(Action<uint, long> onSlow)
{
    /// <summary>A call that takes longer is too slow for the shard.</summary>
    public const long QuickUsMax = 1_000;

    /// <summary>A query that takes this long is too slow for the thread that reads a connection.</summary>
    public const long LongUs = 5_000;

    private const int QuickRunsOwedMax = 10_000;

    /// <summary>Has only calls that the machine has run, so callers can't fill it with unknown ids.</summary>
    private readonly ConcurrentDictionary<uint, Runs> _byId = new(concurrencyLevel: 1, capacity: 1);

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

    /// <summary>Whether a call has never succeeded here, or was too slow for the shard lately.</summary>
    public bool NeedsWorker(uint id) => !_byId.TryGetValue(id, out Runs? runs) || runs.QuickOwed > 0;

    /// <summary>Whether the last two runs of a call were long. One proves nothing: it may have been compiled or interrupted.</summary>
    public bool IsLong(ReadOnlyMemory<byte> call) => IdOf(call) is { } id && _byId.TryGetValue(id, out Runs? runs) && runs.LongInRow == 2;

    /// <inheritdoc cref="Count(uint, ReplyStatus, long)"/>
    public void Count(ReadOnlyMemory<byte> call, ReplyStatus status, long elapsedUs)
    {
        if (IdOf(call) is { } id)
            Count(id, status, elapsedUs);
    }

    /// <summary>A call has run. A lost update only changes how long it stays on the worker.</summary>
    public void Count(uint id, ReplyStatus status, long elapsedUs)
    {
        if (status is not (ReplyStatus.Ok or ReplyStatus.Rejected or ReplyStatus.Failed or ReplyStatus.ResultTooLarge))
            return;
        Runs runs = _byId.GetOrAdd(id, static _ => new Runs());
        if (elapsedUs > QuickUsMax)
        {
            runs.QuickOwed = Math.Max(runs.QuickOwed, (int)Math.Min(QuickRunsOwedMax, elapsedUs / QuickUsMax));
            runs.LongInRow = elapsedUs >= LongUs ? Math.Min(2, runs.LongInRow + 1) : 0;
            onSlow(id, elapsedUs);
        }
        else if (status == ReplyStatus.Ok && runs is not { QuickOwed: 0, LongInRow: 0 }) // a quick rejection proves nothing
        {
            (runs.QuickOwed, runs.LongInRow) = (Math.Max(0, runs.QuickOwed - 1), 0);
        }
    }

    private sealed class Runs
    {
        public int QuickOwed { get; set; } = 1;

        public int LongInRow { get; set; }
    }
}
