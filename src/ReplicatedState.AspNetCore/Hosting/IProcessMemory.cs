namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>What <see cref="IdleMemoryRelease"/> and <see cref="LiveHeapRefresh"/> need of the process.</summary>
internal interface IProcessMemory
{
    /// <summary>The CPU time of all threads since the start.</summary>
    TimeSpan CpuTime { get; }

    /// <summary>The time that the just-in-time compiler has worked since the start.</summary>
    TimeSpan CompilerTime { get; }

    /// <summary>The managed bytes that were allocated since the start.</summary>
    long AllocatedBytes { get; }

    /// <summary>The size of the managed objects, with the garbage.</summary>
    long HeapBytes { get; }

    /// <summary>The gaps between old, small objects after the last collection.</summary>
    long GapBytes { get; }

    /// <summary>The part of <see cref="HeapBytes"/> in large arrays. Collects the youngest generation, which updates the figure.</summary>
    long MeasureLargeBytes();

    /// <summary>False while the application has asked the garbage collector to avoid pauses.</summary>
    bool AllowsPause { get; }

    /// <summary>Whether .NET may make a background collection a blocking one, because memory is scarce or is to be conserved.</summary>
    bool MayCompact { get; }

    /// <summary>Makes garbage of the buffers that wait for reuse.</summary>
    void EmptyPools();

    /// <summary>Starts a full collection that runs beside the other threads, unless the application has turned those off.</summary>
    void CollectInBackground();

    /// <summary>Gives back the native memory that was freed, which glibc keeps. Native allocations may wait for it.</summary>
    void TrimNativeHeap();

    /// <summary>Gives free memory back, while all managed threads pause. Returns the bytes by which the process shrank.</summary>
    long Release();
}
