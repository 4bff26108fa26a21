using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>Returns free memory to the system once the process is idle after a load (<c>advanced.release_memory_after</c>).</summary>
/// <remarks>.NET returns memory only in collections, and an idle node allocates too little to cause one.</remarks>
internal sealed partial class IdleMemoryRelease(
    ConsensusOptions options, IProcessMemory process, TimeProvider time, ILogger<IdleMemoryRelease> logger) : BackgroundService
{
    /// <summary>A process is idle below this share of one core.</summary>
    private const double IdleCpuMax = 0.05;

    /// <summary>Fewer allocations since the last release aren't worth a pause.</summary>
    private const long AllocatedBytesMin = 32L << 20;

    /// <summary>
    /// A load too light for the CPU to show has ended when the allocations fall by this factor. Those of probes and scrapes go on, and
    /// would take the memory back at once.
    /// </summary>
    private const int AllocationDropMin = 4;

    private const long BackoffBytesMax = 1L << 30;

    /// <summary>The pause must not cause an election. A tree of small objects with twice this size took 0.7 s.</summary>
    private const long HeapBytesMax = 64L << 20;

    /// <summary>Above this multiple of the limit, nothing is tried. The pause also grows with the memory that it returns.</summary>
    private const int GarbageTimesMax = 16;

    /// <summary>The same while .NET may make a background collection a blocking one.</summary>
    private const int CompactedTimesMax = 2;

    /// <summary>
    /// Large arrays, such as the buffers of large commands, count this many times less. 250 MiB of them took 0.1 s, and 0.7 s if they held
    /// references.
    /// </summary>
    private const int LargeBytesDivisor = 4;

    /// <summary>The same for a background collection, which is tried because they may be garbage.</summary>
    private const int LargeGarbageDivisor = 8;

    /// <summary>Scattered objects are slow to move. Among 900 MiB of gaps, 16 MiB of them took 0.4 s, and 49 MiB took 0.8 s.</summary>
    private const int GapBytesDivisor = 24;

    /// <summary>Less work of the compiler leaves little, and a trim walks the native heap of all libraries.</summary>
    private static readonly TimeSpan CompilerTimeMin = TimeSpan.FromMilliseconds(100);

    private TimeSpan _cpuTime = process.CpuTime;
    private TimeSpan _compilerTime;
    private bool _wasCompiling;
    private long _allocated = process.AllocatedBytes;
    private long _allocatedAtRelease;

    /// <summary>The most that an interval has allocated since the last release; unlimited after the start, and after a busy one.</summary>
    private long _peakBytes = long.MaxValue;

    private long _collectsFrom;

    /// <summary>The allocations between two background collections. They double while no release follows: the heap may be live.</summary>
    private long _backoffBytes = AllocatedBytesMin;

    private TimeSpan Interval => options.Advanced.ReleaseMemoryAfter;

    private double HeapBytesLimit => HeapBytesMax * Math.Min(1, options.Raft.ElectionTimeoutMin.TotalSeconds);

    /// <summary>Releases memory if the process was idle for the interval that has just ended.</summary>
    public void OnIntervalEnded()
    {
        TrimAfterCompiler();
        (TimeSpan cpuTimeBefore, long allocatedBefore) = (_cpuTime, _allocated);
        (_cpuTime, _allocated) = (process.CpuTime, process.AllocatedBytes);
        bool isBusy = _cpuTime - cpuTimeBefore > Interval * IdleCpuMax;
        long intervalBytes = _allocated - allocatedBefore;
        _peakBytes = isBusy ? long.MaxValue : Math.Max(_peakBytes, intervalBytes);
        if (isBusy || !IsAfterLoad(intervalBytes) || !process.AllowsPause)
            return;
        (long small, long large) = MeasureHeap();
        if (small + (large / LargeBytesDivisor) + (process.GapBytes / GapBytesDivisor) <= HeapBytesLimit)
        {
            Release();
        }
        else if (MayCollect(small, large) && process.AllocatedBytes >= _collectsFrom)
        {
            // The excess may be garbage. Then the heap is small enough after the next interval.
            EmptyPools();
            _collectsFrom = process.AllocatedBytes + _backoffBytes;
            _backoffBytes = Math.Min(2 * _backoffBytes, BackoffBytesMax);
            process.CollectInBackground();
        }
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (Interval == TimeSpan.Zero)
            return;
        using var timer = new PeriodicTimer(Interval, time);

        // A host that is disposed without being stopped would log a cancellation as a failure.
        using CancellationTokenRegistration stop = stoppingToken.Register(timer.Dispose);
        while (await timer.WaitForNextTickAsync(CancellationToken.None).ConfigureAwait(false))
            OnIntervalEnded();
    }

    /// <summary>The compiler's working memory needs no pause, so it returns under load too. .NET frees it some seconds late.</summary>
    private void TrimAfterCompiler()
    {
        bool isCompiling = process.CompilerTime - _compilerTime >= CompilerTimeMin;
        if (isCompiling)
            _compilerTime = process.CompilerTime;
        if (isCompiling || _wasCompiling)
            process.TrimNativeHeap();
        _wasCompiling = isCompiling;
    }

    /// <summary>The two parts are told apart only where that matters, because it takes a small collection.</summary>
    private (long Small, long Large) MeasureHeap()
    {
        long all = process.HeapBytes;
        if (all + (process.GapBytes / GapBytesDivisor) <= HeapBytesLimit || all > GarbageTimesMax * HeapBytesLimit)
            return (all, 0);
        long large = process.MeasureLargeBytes();
        return (process.HeapBytes - large, large);
    }

    private bool MayCollect(long small, long large) => process.MayCompact
        ? small + (large / LargeGarbageDivisor) <= CompactedTimesMax * HeapBytesLimit
        : small + large <= GarbageTimesMax * HeapBytesLimit;

    private bool IsAfterLoad(long intervalBytes) =>
        _allocated - _allocatedAtRelease >= AllocatedBytesMin && intervalBytes <= _peakBytes / AllocationDropMin;

    /// <summary>This allocates, but is no load.</summary>
    private void EmptyPools()
    {
        process.EmptyPools();
        _allocated = process.AllocatedBytes;
    }

    private void Release()
    {
        EmptyPools();
        (_allocatedAtRelease, _peakBytes, _collectsFrom, _backoffBytes) = (_allocated, 0, 0, AllocatedBytesMin);
        long began = time.GetTimestamp();
        long mebibytes = process.Release() >> 20;
        long milliseconds = (long)time.GetElapsedTime(began).TotalMilliseconds;
        _cpuTime = process.CpuTime; // the collection is no load either
        LogReleased(mebibytes, milliseconds);
    }

    [LoggerMessage(
        332,
        LogLevel.Information,
        "The idle process returned {Mebibytes} MiB to the system in {Milliseconds} ms (advanced.release_memory_after).")]
    private partial void LogReleased(long mebibytes, long milliseconds);
}
