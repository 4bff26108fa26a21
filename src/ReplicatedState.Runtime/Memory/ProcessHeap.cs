namespace ReplicatedState.Runtime.Memory;

/// <summary>The heap of this process. Without a container or a configured limit, its limit is the machine's memory.</summary>
internal sealed class ProcessHeap : IHeap
{
    public long LimitBytes { get; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    public long UsedBytes => GC.GetTotalMemory(forceFullCollection: false);

    public long SurvivingBytes
    {
        get
        {
            GCMemoryInfo blocking = GC.GetGCMemoryInfo(GCKind.FullBlocking), background = GC.GetGCMemoryInfo(GCKind.Background);
            return (blocking.Index > background.Index ? blocking : background).PromotedBytes;
        }
    }

    /// <summary>The collector's own figure dates from its last run.</summary>
    public long CommittedBytes => Math.Max(UsedBytes, GC.GetGCMemoryInfo().TotalCommittedBytes);

    public long AllocatedByThread => GC.GetAllocatedBytesForCurrentThread();

    public void Collect() => GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive);
}
