using System.Diagnostics;

namespace ReplicatedState.Benchmarks;

/// <summary>Times calls beside the load. One that fails counts with the time until then.</summary>
internal sealed class Probe
{
    private readonly Lock _gate = new();
    private long _longestMs;

    public async Task TimeAsync(Func<Task> call)
    {
        long began = Stopwatch.GetTimestamp();
        await call().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_gate)
            _longestMs = Math.Max(_longestMs, (long)Stopwatch.GetElapsedTime(began).TotalMilliseconds);
    }

    public long TakeLongestMs()
    {
        lock (_gate)
        {
            (long longestMs, _longestMs) = (_longestMs, 0);
            return longestMs;
        }
    }
}
