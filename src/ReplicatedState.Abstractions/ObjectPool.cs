using System.Collections.Concurrent;

namespace ReplicatedState;

/// <summary>The process's unused objects of one type. Each thread keeps one for itself, which it reuses without synchronization.</summary>
internal static class ObjectPool<T>
    where T : class
{
    private static readonly ConcurrentQueue<T> Shared = new();
    private static int _count;

    [ThreadStatic]
    private static T? _own;

    /// <summary>Takes an object; null if there is none.</summary>
    public static T? Take()
    {
        if (_own is { } item)
            _own = null;
        else if (Shared.TryDequeue(out item))
            Interlocked.Decrement(ref _count);
        return item;
    }

    /// <summary>Keeps an object, unless about <paramref name="keptMax"/> are kept already.</summary>
    public static void Return(T item, int keptMax)
    {
        if (_own is null)
        {
            _own = item;
        }
        else if (Volatile.Read(ref _count) < keptMax)
        {
            Interlocked.Increment(ref _count);
            Shared.Enqueue(item);
        }
    }
}
