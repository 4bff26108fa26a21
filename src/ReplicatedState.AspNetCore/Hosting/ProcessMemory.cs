using System.Runtime;
using System.Runtime.InteropServices;

namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>The memory of this process.</summary>
internal sealed partial class ProcessMemory : IProcessMemory
{
    private const int LargeObjectGeneration = 3;

    public TimeSpan CpuTime => Environment.CpuUsage.TotalTime;

    public long AllocatedBytes => GC.GetTotalAllocatedBytes();

    public long HeapBytes => GC.GetTotalMemory(forceFullCollection: false);

    public bool AllowsPause => GCSettings.LatencyMode is GCLatencyMode.Batch or GCLatencyMode.Interactive;

    public long MeasureLargeBytes()
    {
        GC.Collect(0);
        GCGenerationInfo large = GC.GetGCMemoryInfo().GenerationInfo[LargeObjectGeneration];
        return large.SizeAfterBytes - large.FragmentationAfterBytes;
    }

    public void EmptyPools() => ProcessPools.Empty();

    public void CollectInBackground()
    {
        if (GCSettings.LatencyMode == GCLatencyMode.Interactive)
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
    }

    public long Release()
    {
        long before = Environment.WorkingSet;

        // An ordinary collection keeps free regions for later allocations.
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive);
        if (OperatingSystem.IsLinux())
            TrimNativeHeap();
        return Math.Max(0, before - Environment.WorkingSet);
    }

    /// <summary>glibc keeps freed native memory too.</summary>
    private static void TrimNativeHeap()
    {
        try
        {
            _ = MallocTrim(0);
        }
        catch (Exception e) when (e is EntryPointNotFoundException or DllNotFoundException)
        {
            // musl has no such function.
        }
    }

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int MallocTrim(nuint pad);
}
