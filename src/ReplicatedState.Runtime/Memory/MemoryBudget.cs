namespace ReplicatedState.Runtime.Memory;

/// <summary>
/// Limits the memory that the node uses for its own work (<c>advanced.max_memory_usage</c>): entries in the log's cache and on their way,
/// messages of other nodes, and captured states that aren't on the disk yet. Any thread.
/// </summary>
/// <param name="slabs">The memory of entries and messages.</param>
/// <param name="bytesMax">Returns the limit, which can change; 0 for none.</param>
/// <param name="heapBytes">The most bytes that the garbage collector may use.</param>
internal sealed class MemoryBudget(SlabPool slabs, Func<long> bytesMax, long heapBytes)
{
    /// <summary>Caches and pools free what hasn't been needed for one or two such intervals.</summary>
    public const int TrimIntervalMs = 10_000;

    private long _captured;

    /// <summary>Bytes in use.</summary>
    public long Bytes => slabs.RentedBytes + Interlocked.Read(ref _captured);

    /// <summary>Whether so much is in use that nothing should be kept that can be read from the disk.</summary>
    /// <remarks>Without a limit, the caches of many groups could still fill the heap together.</remarks>
    public bool IsTight => bytesMax() is > 0 and var max ? Bytes >= max / 5 * 4 : slabs.RentedBytes >= heapBytes / 4;

    /// <summary>Why no command is taken; null while there is memory.</summary>
    public string? Refusal => bytesMax() is > 0 and var max && Bytes is var bytes && bytes >= max
        ? $"This node uses {bytes} bytes for entries and messages, and may use {max} (advanced.max_memory_usage)."
        : null;

    /// <summary>Counts a captured state, or, with a negative number, one that was released.</summary>
    public void AddCaptured(long bytes) => Interlocked.Add(ref _captured, bytes);
}
