using System.Diagnostics;

namespace ReplicatedState.Benchmarks;

/// <summary>Counts how calls end, for one row of the table.</summary>
internal sealed class Outcomes
{
    public const string Header =
        "| until | offered/s | succeeded/s | not executed/s | unknown/s | slowest query, ms | ready |\n|--:|--:|--:|--:|--:|--:|--:|";

    private readonly Lock _gate = new();
    private long _succeeded;
    private long _refused;
    private long _unknown;
    private long _queryMs;

    public async Task CountCommandAsync(Task command)
    {
        try
        {
            await command;
            Interlocked.Increment(ref _succeeded);
        }
        catch (ConsensusException failure)
        {
            Interlocked.Increment(ref failure.IsAmbiguous ? ref _unknown : ref _refused);
        }
        catch (OperationCanceledException)
        {
            Interlocked.Increment(ref _unknown);
        }
    }

    /// <summary>A query that fails counts with the time until then.</summary>
    public async Task TimeQueryAsync(Func<Task> query)
    {
        long began = Stopwatch.GetTimestamp();
        await query().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_gate)
            _queryMs = Math.Max(_queryMs, (long)Stopwatch.GetElapsedTime(began).TotalMilliseconds);
    }

    /// <summary>Returns the row, and starts the next one.</summary>
    public string NextRow(int untilSeconds, int seconds, int offered, int readyNodes)
    {
        lock (_gate)
        {
            return $"| {untilSeconds} s | {offered} | {Take(ref _succeeded) / seconds} | {Take(ref _refused) / seconds} "
                + $"| {Take(ref _unknown) / seconds} | {Take(ref _queryMs)} | {readyNodes} |";
        }
    }

    private static long Take(ref long count) => Interlocked.Exchange(ref count, 0);
}
