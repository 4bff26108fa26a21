using System.Diagnostics;

namespace ReplicatedState.Benchmarks;

/// <summary>Counts how calls end, for one row of the table.</summary>
internal sealed class Outcomes
{
    public const string Header =
        "| until | offered/s | succeeded/s | not executed/s | unknown/s | bystander, ms | ready | MiB |\n"
        + "|--:|--:|--:|--:|--:|--:|--:|--:|";

    private readonly Lock _gate = new();
    private long _succeeded;
    private long _refused;
    private long _unknown;
    private long _probeMs;

    public async Task CountAsync(Task call)
    {
        try
        {
            await call;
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

    /// <summary>Times a bystander's call. One that fails counts with the time until then.</summary>
    public async Task TimeProbeAsync(Func<Task> probe)
    {
        long began = Stopwatch.GetTimestamp();
        await probe().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_gate)
            _probeMs = Math.Max(_probeMs, (long)Stopwatch.GetElapsedTime(began).TotalMilliseconds);
    }

    /// <summary>Returns the row, and starts the next one.</summary>
    public string NextRow(int untilSeconds, int seconds, int offered, int readyNodes, long largestNodeMiB)
    {
        lock (_gate)
        {
            return $"| {untilSeconds} s | {offered} | {Take(ref _succeeded) / seconds} | {Take(ref _refused) / seconds} "
                + $"| {Take(ref _unknown) / seconds} | {Take(ref _probeMs)} | {readyNodes} | {largestNodeMiB} |";
        }
    }

    private static long Take(ref long count) => Interlocked.Exchange(ref count, 0);
}
