using System.Buffers;
using System.Runtime.InteropServices;

namespace ReplicatedState.Runtime.Memory;

/// <summary>Ends a copy of a state before it fills the heap. Any thread.</summary>
/// <remarks>
/// Catching <see cref="OutOfMemoryException"/> isn't enough: in a full heap any thread may get it, and the process may abort. Nor can the
/// need be estimated, because objects can be many times larger than their encoding. So the heap is checked while the copy grows.
/// </remarks>
internal sealed class HeapGuard(IHeap heap)
{
    private const int PieceBytes = 64 * 1024;

    /// <inheritdoc cref="IHeap.LimitBytes"/>
    public long LimitBytes => heap.LimitBytes;

    /// <summary>The room that a copy leaves to the rest of the process.</summary>
    private long MarginBytes => heap.LimitBytes / 16;

    /// <summary>Whether a lack of memory has caused an exception. Formatters may wrap it.</summary>
    public static bool Explains(Exception error) => error.GetBaseException() is OutOfMemoryException;

    /// <exception cref="InsufficientMemoryException">The heap is nearly full of live objects.</exception>
    public void Check()
    {
        if (heap.LimitBytes - heap.UsedBytes >= MarginBytes)
            return;
        heap.Collect();

        // Twice the room, or the next collection would follow at once.
        if (heap.LimitBytes - heap.UsedBytes < 2 * MarginBytes)
            throw new InsufficientMemoryException(
                $"The heap of {heap.LimitBytes >> 20} MiB has no room for a copy of the state. Raise the process's memory limit.");
    }

    /// <summary>Frees a large copy that nothing refers to any more, if the heap is near its limit.</summary>
    /// <remarks>
    /// The collector keeps the free regions of small objects, and doesn't give them to large arrays. So a buffer of 100 KB could fail in a
    /// heap that is half empty.
    /// </remarks>
    public void OnDropped(long copyBytes)
    {
        if (copyBytes >= MarginBytes && heap.LimitBytes - heap.CommittedBytes < 2 * MarginBytes)
            heap.Collect();
    }

    /// <inheritdoc cref="IHeap.Collect"/>
    public void Collect() => heap.Collect();

    /// <summary>Begins a scope in which this thread makes a copy and drops it. Its end calls <see cref="OnDropped"/>.</summary>
    /// <param name="heldBytes">What was allocated before, and is dropped with it.</param>
    public IDisposable BeginCopy(long heldBytes = 0) => new CopyScope(this, heap, heap.AllocatedByThread - heldBytes);

    /// <summary>The same bytes, whose reader calls <see cref="Check"/> as it advances. Small states need no check.</summary>
    public ReadOnlySequence<byte> Watch(in ReadOnlySequence<byte> bytes)
    {
        if (bytes.Length <= PieceBytes)
            return bytes;
        SequencePiece? first = null, last = null;
        foreach (ReadOnlyMemory<byte> segment in bytes)
        {
            for (ReadOnlyMemory<byte> rest = segment; !rest.IsEmpty; rest = rest[last.Memory.Length..])
            {
                Memory<byte> piece = new WatchedPiece(this, rest[..Math.Min(PieceBytes, rest.Length)]).Memory;
                last = last is null ? first = new SequencePiece(piece) : last.Append(piece);
            }
        }

        return new ReadOnlySequence<byte>(first!, 0, last!, last!.Memory.Length);
    }

    private sealed class CopyScope(HeapGuard guard, IHeap heap, long allocatedBefore) : IDisposable
    {
        public void Dispose() => guard.OnDropped(heap.AllocatedByThread - allocatedBefore);
    }

    private sealed class WatchedPiece(HeapGuard guard, ReadOnlyMemory<byte> bytes) : MemoryManager<byte>
    {
        private bool _isChecked;

        // The base class would call GetSpan.
        public override Memory<byte> Memory => CreateMemory(bytes.Length);

        public override Span<byte> GetSpan()
        {
            if (!_isChecked)
                guard.Check();
            _isChecked = true;
            return MemoryMarshal.AsMemory(bytes).Span;
        }

        public override MemoryHandle Pin(int elementIndex = 0) => bytes[elementIndex..].Pin();

        public override void Unpin()
        {
            // The handle belongs to the underlying bytes.
        }

        protected override void Dispose(bool disposing)
        {
            // The bytes belong to the caller of Watch.
        }
    }
}
