namespace ReplicatedState;

/// <summary>The process's unused objects of one type. Each thread keeps a few, which it reuses without synchronization.</summary>
/// <remarks>
/// The newest object is taken first, because it is still in the processor's cache. A queue would go through all objects of the last peak.
/// </remarks>
internal static class ObjectPool<T>
    where T : class
{
    /// <summary>So many objects move between a thread and the shared stack at once.</summary>
    private const int Batch = 8;

    private static readonly Stack<T> Shared = new();
    private static readonly Lock Gate = new();

    [ThreadStatic]
    private static Stack<T>? _own;

    /// <summary>Takes an object; null if there is none.</summary>
    public static T? Take()
    {
        Stack<T> own = _own ??= new Stack<T>(2 * Batch);
        if (own.Count == 0)
            Move(Shared, own, Batch);
        return own.TryPop(out T? item) ? item : null;
    }

    /// <summary>Keeps an object, unless about <paramref name="keptMax"/> are kept already.</summary>
    public static void Return(T item, int keptMax)
    {
        Stack<T> own = _own ??= new Stack<T>(2 * Batch);
        if (own.Count == 2 * Batch)
            Move(own, Shared, keptMax);
        own.Push(item);
    }

    private static void Move(Stack<T> from, Stack<T> to, int keptMax)
    {
        lock (Gate)
        {
            for (int i = 0; i < Batch && from.TryPop(out T? item); i++)
            {
                if (to.Count < keptMax)
                    to.Push(item);
            }
        }
    }
}
