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
    private const int Sizes = LargestShift - SmallestShift + 1;
    private readonly Lock _gate = new();
    private readonly Stack<PayloadSlab>[] _bySize = [.. Enumerable.Range(0, Sizes).Select(static _ => new Stack<PayloadSlab>())];

    /// <summary>By size: the fewest slabs that the pool has held since the last <see cref="Trim"/>.</summary>
    private readonly int[] _fewest = new int[Sizes];

    private long _keptBytes;
    private long _rented;
    private long _rentedBytes;

    /// <summary>The number of slabs that are referenced. 0 when the node is idle; otherwise a release is missing.</summary>
    public long Rented => Interlocked.Read(ref _rented);

    /// <summary>The size of the slabs that are referenced.</summary>
    public long RentedBytes => Interlocked.Read(ref _rentedBytes);

    /// <summary>The size of the slabs that wait for reuse.</summary>
    public long KeptBytes => Interlocked.Read(ref _keptBytes);

    /// <summary>Returns a slab of at least a number of bytes. The caller owns its only reference.</summary>
    public PayloadSlab Rent(int bytesMin)
    {
        int shift = ShiftFor(bytesMin);
        PayloadSlab slab = shift > LargestShift
            ? new PayloadSlab(new byte[bytesMin], this)
            : TakeKept(shift - SmallestShift) ?? new PayloadSlab(new byte[1 << shift], this);

        // Counted last: an allocation that fails would otherwise stay in the node's memory budget.
        Interlocked.Increment(ref _rented);
        Interlocked.Add(ref _rentedBytes, slab.Bytes.Length);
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
            int size = ShiftFor(length) - SmallestShift;
            if (_keptBytes + length > keptBytesMax && !TryDropLargerThan(size))
                return;
            _keptBytes += length;
            _bySize[size].Push(slab);
        }
    }

    /// <summary>Leaves the slabs that nobody uses to the garbage collector.</summary>
    public void FreeUnused()
    {
        lock (_gate)
        {
            foreach (Stack<PayloadSlab> slabs in _bySize)
                slabs.Clear();
            Array.Clear(_fewest);
            _keptBytes = 0;
        }
    }

    /// <summary>Leaves as many slabs to the garbage collector as weren't needed since the last call.</summary>
    public void Trim()
    {
        lock (_gate)
        {
            for (int size = 0; size < Sizes; size++)
            {
                for (int i = 0; i < _fewest[size]; i++)
                    _keptBytes -= _bySize[size].Pop().Bytes.Length;
                _fewest[size] = _bySize[size].Count;
            }
        }
    }

    /// <summary>Otherwise a burst of large slabs would fill the pool, and leave no room for those of the usual load.</summary>
    private bool TryDropLargerThan(int size)
    {
        for (int larger = Sizes - 1; larger > size; larger--)
        {
            if (!_bySize[larger].TryPop(out PayloadSlab? dropped))
                continue;
            _keptBytes -= dropped.Bytes.Length;
            _fewest[larger] = Math.Min(_fewest[larger], _bySize[larger].Count);
            return true;
        }

        return false;
    }

    private PayloadSlab? TakeKept(int size)
    {
        PayloadSlab? slab;
        lock (_gate)
        {
            if (_bySize[size].TryPop(out slab))
                _keptBytes -= slab.Bytes.Length;
            _fewest[size] = Math.Min(_fewest[size], _bySize[size].Count);
        }

        slab?.Reuse();
        return slab;
    }

    private static int ShiftFor(int bytes) => Math.Max(SmallestShift, 32 - int.LeadingZeroCount(Math.Max(bytes, 1) - 1));
}
