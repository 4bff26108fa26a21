using System.Buffers;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>The pools of buffers that belong to the process. They keep what the largest burst has needed.</summary>
internal static class ProcessPools
{
    private const int ArrayBytesMin = 4 * 1024;
    private const int ArrayBytesMax = 8 * 1024 * 1024;

    /// <summary>Ends the search if other threads keep returning arrays. The shared pool holds 32 of a size for each processor.</summary>
    private static readonly int ArraysMax = 64 * Environment.ProcessorCount;

    /// <summary>Leaves the unused buffers to the garbage collector.</summary>
    public static void Empty()
    {
        RequestSlabs.Shared.FreeUnused();
        ObjectPool<RequestBuffer>.Clear();
        ObjectPool<FrameBuffer>.Clear();
        try
        {
            Empty(ArrayPool<byte>.Shared);
        }
        catch (OutOfMemoryException)
        {
            // The heap has no room for the array that ends the search.
        }
    }

    /// <summary>
    /// .NET's pool has no method for this, and drops about one array in a full collection. So its arrays are rented and not returned, until
    /// it has to allocate one.
    /// </summary>
    public static void Empty(ArrayPool<byte> pool)
    {
        for (int bytes = ArrayBytesMin; bytes <= ArrayBytesMax; bytes *= 2)
        {
            long allocated = GC.GetAllocatedBytesForCurrentThread();
            for (int taken = 0; taken < ArraysMax && GC.GetAllocatedBytesForCurrentThread() - allocated < bytes; taken++)
                _ = pool.Rent(bytes);
        }
    }
}
