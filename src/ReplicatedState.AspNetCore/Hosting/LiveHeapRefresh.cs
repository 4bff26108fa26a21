using Microsoft.Extensions.Hosting;

namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>Keeps the size of the live objects up to date while the heap is full enough for an alert.</summary>
/// <remarks>
/// Only a full collection measures that size. A state that only grows causes none until the heap is nearly full, and one during a snapshot
/// counts the state's copies.
/// </remarks>
internal sealed class LiveHeapRefresh(ConsensusOptions options, IProcessMemory process, long heapLimitBytes, TimeProvider time)
    : BackgroundService
{
    /// <summary>The threshold of the alert <c>ReplicatedStateHeapNearlyFull</c>.</summary>
    private const double AlertShare = 0.6;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(5);

    /// <summary>Starts a collection if the heap is above the threshold, unless that could block and cause an election.</summary>
    public void OnIntervalEnded()
    {
        if (options.Advanced.ReleaseMemoryAfter != TimeSpan.Zero
            && process.HeapBytes > heapLimitBytes * AlertShare
            && process is { AllowsPause: true, MayCompact: false })
            process.CollectInBackground();
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, time);

        // A host that is disposed without being stopped would log a cancellation as a failure.
        using CancellationTokenRegistration stop = stoppingToken.Register(timer.Dispose);
        while (await timer.WaitForNextTickAsync(CancellationToken.None).ConfigureAwait(false))
            OnIntervalEnded();
    }
}
