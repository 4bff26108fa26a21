namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>Fits the node's buffers into a small heap. Their usual sizes suit a heap of 1 GiB or more.</summary>
/// <param name="HeapBytes">The most bytes that the garbage collector may use.</param>
internal sealed record MemoryLimit(long HeapBytes)
{
    private const long AmpleBytes = 1L << 30;
    private const long BufferBytesMin = 1L << 20;

    /// <summary>In a container, the runtime limits the heap to three quarters of the container's memory.</summary>
    public static MemoryLimit OfThisProcess { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>The window of an HTTP/2 stream. All clients may fill theirs at once, and a small heap has little to spare.</summary>
    public int StreamWindowBytes => HeapBytes >= AmpleBytes ? 4 << 20 : (int)Math.Max(128 << 10, HeapBytes / 512);

    /// <summary>The size in this heap of a buffer with a usual size.</summary>
    public long Fit(long bytes) => HeapBytes >= AmpleBytes ? bytes : Math.Max(BufferBytesMin, bytes * HeapBytes / AmpleBytes);

    /// <summary>The options before any key is read, so that configured values take precedence.</summary>
    public ConsensusOptions DefaultOptions()
    {
        var options = new ConsensusOptions();
        options.Storage.MemTableSize = Fit(options.Storage.MemTableSize);
        if (HeapBytes < AmpleBytes)
            options.Advanced.MaxMemoryUsage = Math.Max(AdvancedRules.MemoryMin, HeapBytes / 2);
        return options;
    }
}
