using System.Runtime;
using System.Runtime.InteropServices;

namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>The memory of this process.</summary>
internal sealed partial class ProcessMemory : IProcessMemory
{
    private const int LargeObjectGeneration = 3;
    private const double ScarceShare = 0.8;

    public TimeSpan CpuTime => Environment.CpuUsage.TotalTime;

    public TimeSpan CompilerTime => JitInfo.GetCompilationTime();

    public long AllocatedBytes => GC.GetTotalAllocatedBytes();

    public long HeapBytes => GC.GetTotalMemory(forceFullCollection: false);

    public long GapBytes => GC.GetGCMemoryInfo().GenerationInfo[GC.MaxGeneration].FragmentationAfterBytes;

    public bool AllowsPause => GCSettings.LatencyMode is GCLatencyMode.Batch or GCLatencyMode.Interactive;

    public bool MayCompact
    {
        get
        {
            // The figures are those of an earlier collection, hence the margin.
            GCMemoryInfo last = GC.GetGCMemoryInfo();
            return last.MemoryLoadBytes > last.HighMemoryLoadThresholdBytes * ScarceShare
                || last.TotalCommittedBytes > last.TotalAvailableMemoryBytes * ScarceShare
                || GC.GetConfigurationVariables().GetValueOrDefault("GCConserveMem") is not 0L;
        }
    }

    public long MeasureLargeBytes()
    {
        GC.Collect(0);
        GCGenerationInfo large = GC.GetGCMemoryInfo().GenerationInfo[LargeObjectGeneration];
        return large.SizeAfterBytes - large.FragmentationAfterBytes;
    }

    public void EmptyPools() => ProcessPools.Empty();

    public void CollectInBackground()
    {
        // In the usual mode, a fragmented heap would get a blocking collection.
        if (!TryChangeMode(GCLatencyMode.Interactive, GCLatencyMode.SustainedLowLatency))
            return;
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        TryChangeMode(GCLatencyMode.SustainedLowLatency, GCLatencyMode.Interactive);
    }

    public void TrimNativeHeap()
    {
        try
        {
            if (OperatingSystem.IsLinux())
                _ = MallocTrim(0);
        }
        catch (Exception e) when (e is EntryPointNotFoundException or DllNotFoundException)
        {
            // musl has no such function.
        }
    }

    public long Release()
    {
        long before = Environment.WorkingSet;

        // An ordinary collection keeps free regions for later allocations.
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive);
        TrimNativeHeap();
        return Math.Max(0, before - Environment.WorkingSet);
    }

    private static bool TryChangeMode(GCLatencyMode from, GCLatencyMode to)
    {
        if (GCSettings.LatencyMode != from)
            return false;
        try
        {
            GCSettings.LatencyMode = to;
            return true;
        }
        catch (InvalidOperationException)
        {
            return false; // the application has just begun a region without collections
        }
    }

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int MallocTrim(nuint pad);
}
