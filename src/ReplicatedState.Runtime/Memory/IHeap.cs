namespace ReplicatedState.Runtime.Memory;

/// <summary>The managed heap. Any thread.</summary>
internal interface IHeap
{
    /// <summary>The most bytes that the garbage collector may use.</summary>
    long LimitBytes { get; }

    /// <summary>The size of all objects, including garbage.</summary>
    long UsedBytes { get; }

    /// <summary>The size of the objects that the last full collection has kept. Asking allocates.</summary>
    long SurvivingBytes { get; }

    /// <summary>What counts against the limit: the objects, and free regions that the collector keeps.</summary>
    long CommittedBytes { get; }

    /// <summary>All bytes that the calling thread has allocated.</summary>
    long AllocatedByThread { get; }

    /// <summary>Frees all garbage, and the free regions. The process pauses meanwhile.</summary>
    void Collect();
}
