using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Memory;

/// <summary>Pools slabs of a few sizes, so that entries cause no garbage collections. Safe for concurrent use.</summary>
/// <remarks>
/// The pool keeps a limited number of bytes. Slabs beyond that, and slabs larger than the largest size, are left to the garbage collector.
/// </remarks>
internal sealed class SlabPool(long keptBytesMax) : IPayloadPool
{
    private const int SmallestShift = 9;
    private const int LargestShift = 20;
    private readonly Lock _gate = new();
    private readonly Stack<PayloadSlab>[] _bySize = [.. Enumerable.Range(0, LargestShift - SmallestShift + 1)
        .Select(static _ => new Stack<PayloadSlab>())];
    private long _keptBytes;
    private long _rented;
    private long _rentedBytes;

    /// <summary>The number of slabs that are referenced. 0 when the node is idle; otherwise a release is missing.</summary>
    public long Rented => Interlocked.Read(ref _rented);

    /// <summary>The size of the slabs that are referenced.</summary>
    public long RentedBytes => Interlocked.Read(ref _rentedBytes);

    /// <summary>Returns a slab of at least a number of bytes. The caller owns its only reference.</summary>
    public PayloadSlab Rent(int bytesMin)
    {
        Interlocked.Increment(ref _rented);
        int shift = ShiftFor(bytesMin);
        Interlocked.Add(ref _rentedBytes, shift > LargestShift ? bytesMin : 1 << shift);
        if (shift > LargestShift)
            return new PayloadSlab(new byte[bytesMin], this);
        PayloadSlab? slab;
        lock (_gate)
        {
            if (_bySize[shift - SmallestShift].TryPop(out slab))
                _keptBytes -= slab.Bytes.Length;
        }

        if (slab is null)
            return new PayloadSlab(new byte[1 << shift], this);
        slab.Reuse();
        return slab;
    }

    /// <inheritdoc/>
    public void Return(PayloadSlab slab)
    {
        ArgumentNullException.ThrowIfNull(slab);
        Interlocked.Decrement(ref _rented);
        int length = slab.Bytes.Length;
        Interlocked.Add(ref _rentedBytes, -length);
        if (length > 1 << LargestShift)
            return;
        lock (_gate)
        {
            if (_keptBytes + length > keptBytesMax)
                return;
            _keptBytes += length;
            _bySize[ShiftFor(length) - SmallestShift].Push(slab);
        }
    }

    /// <summary>Leaves the slabs that nobody uses to the garbage collector.</summary>
    public void FreeUnused()
    {
        lock (_gate)
        {
            foreach (Stack<PayloadSlab> slabs in _bySize)
                slabs.Clear();
            _keptBytes = 0;
        }
    }

    private static int ShiftFor(int bytes) => Math.Max(SmallestShift, 32 - int.LeadingZeroCount(Math.Max(bytes, 1) - 1));
}
