using System.Runtime.InteropServices;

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

    private static readonly List<Slot> Shared = [];
    private static readonly Lock Gate = new();

    [ThreadStatic]
    private static List<Slot>? _own;

    /// <summary>Takes an object; null if there is none.</summary>
    public static T? Take()
    {
        List<Slot> own = _own ??= new List<Slot>(2 * Batch);
        if (own.Count == 0)
            Move(Shared, own, Batch);
        if (own.Count == 0)
            return null;
        T item = own[^1].Item;
        own.RemoveAt(own.Count - 1);
        return item;
    }

    /// <summary>Keeps an object, unless about <paramref name="keptMax"/> are kept already.</summary>
    public static void Return(T item, int keptMax)
    {
        List<Slot> own = _own ??= new List<Slot>(2 * Batch);
        if (own.Count == 2 * Batch)
            Move(own, Shared, keptMax);
        own.Add(new Slot(item));
    }

    /// <summary>Leaves the objects to the garbage collector, except the few that each thread keeps.</summary>
    public static void Clear()
    {
        lock (Gate)
            Shared.Clear();
    }

    private static void Move(List<Slot> from, List<Slot> to, int keptMax)
    {
        lock (Gate)
        {
            int left = Math.Max(0, from.Count - Batch);
            int kept = Math.Clamp(keptMax - to.Count, 0, from.Count - left);
            to.AddRange(CollectionsMarshal.AsSpan(from).Slice(left, kept));
            CollectionsMarshal.SetCount(from, left);
        }
    }

    /// <summary>Storing into an array of a class checks the object's type, and so reads it. An array of structs doesn't.</summary>
    private readonly record struct Slot(T Item);
}
