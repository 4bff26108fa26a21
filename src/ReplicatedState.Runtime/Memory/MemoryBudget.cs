namespace ReplicatedState.Runtime.Memory;

/// <summary>
/// Limits the memory that the node uses for its own work (<c>advanced.max_memory_usage</c>): entries in the log's cache and on their way,
/// messages of other nodes, and captured states that aren't on the disk yet. Any thread.
/// </summary>
/// <remarks>Without a limit, the size of the heap decides: the caches and backlogs of many groups could fill it together.</remarks>
/// <param name="slabs">The memory of entries and messages.</param>
/// <param name="bytesMax">Returns the limit, which can change; 0 if none is configured.</param>
/// <param name="heapBytes">The most bytes that the garbage collector may use.</param>
internal sealed class MemoryBudget(SlabPool slabs, Func<long> bytesMax, long heapBytes)
{
    /// <summary>Caches and pools free what hasn't been needed for one or two such intervals.</summary>
    public const int TrimIntervalMs = 10_000;

    private long _captured;

    /// <summary>Bytes in use.</summary>
    public long Bytes => slabs.RentedBytes + Interlocked.Read(ref _captured);

    /// <summary>Bytes of entries and messages, in all groups.</summary>
    public long EntryBytes => slabs.RentedBytes;

    /// <summary>Whether applied entries should leave the caches. That costs less than what follows from <see cref="IsTight"/>.</summary>
    public bool AreCachesFull => slabs.RentedBytes >= heapBytes / 4 && bytesMax() == 0;

    /// <summary>Whether so much is in use that nothing should be kept that can be read from the disk.</summary>
    public bool IsTight => bytesMax() is > 0 and var max ? Bytes >= max / 5 * 4 : slabs.RentedBytes >= heapBytes / 5 * 2;

    /// <summary>Why no command is taken; null while there is memory.</summary>
    public string? Refusal => bytesMax() switch
    {
        > 0 and var max when Bytes is var bytes && bytes >= max =>
            $"This node uses {bytes} bytes for entries and messages, and may use {max} (advanced.max_memory_usage).",
        0 when slabs.RentedBytes >= heapBytes / 2 => $"Entries and messages take half of this node's heap of {heapBytes >> 20} MiB.",
        _ => null,
    };

    /// <summary>How much a group reads from its stored log at once. All groups may hold such a piece at the same time.</summary>
    public long FetchBytes(int groups) => Math.Clamp(IsTight ? 0 : heapBytes / 16 / Math.Max(1, groups), 64 * 1024, 1024 * 1024);

    /// <summary>Counts a captured state, or, with a negative number, one that was released.</summary>
    public void AddCaptured(long bytes) => Interlocked.Add(ref _captured, bytes);
}
