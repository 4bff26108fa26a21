using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Memory;

/// <summary>Writes the payloads of one actor one after another into shared slabs.</summary>
/// <remarks>The first slab is small, and each further one twice as large, so that a group with few commands holds little.</remarks>
internal sealed class PayloadWriter(SlabPool pool, int slabBytesMax)
{
    private const int FirstSlabBytes = 1024;
    private int _slabBytes = Math.Min(FirstSlabBytes, slabBytesMax);
    private PayloadSlab? _slab;
    private int _used;
    private long? _idleSinceMs;

    /// <summary>
    /// Reserves room for one payload. The caller fills the span, and releases the payload, which holds its own reference to the slab.
    /// </summary>
    public Payload Reserve(int length, out Span<byte> room)
    {
        if (_slab is null || _slab.Bytes.Length - _used < length)
        {
            Close();
            _slab = pool.Rent(Math.Max(_slabBytes, length));
            _slabBytes = Math.Min(2 * _slabBytes, slabBytesMax);
            _used = 0;
        }

        room = _slab.Bytes.AsSpan(_used, length);
        var payload = new Payload(_slab, _used, length);
        payload.Retain();
        _used += length;
        _idleSinceMs = null;
        return payload;
    }

    /// <summary>Releases an idle slab. It counts against the node's memory, and at the limit no command would replace it.</summary>
    public void OnTick(long nowMs, bool isTight)
    {
        if (_slab is null || (!isTight && nowMs - (_idleSinceMs ??= nowMs) < MemoryBudget.TrimIntervalMs))
            return;
        Close();
        _slabBytes = Math.Min(FirstSlabBytes, slabBytesMax);
    }

    /// <summary>Releases the slab that is being filled.</summary>
    public void Close()
    {
        _slab?.Release();
        _slab = null;
    }
}
