using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Memory;

/// <summary>Writes the payloads of one actor one after another into shared slabs.</summary>
internal sealed class PayloadWriter(SlabPool pool, int slabBytes)
{
    private PayloadSlab? _slab;
    private int _used;

    /// <summary>
    /// Reserves room for one payload. The caller fills the span, and releases the payload, which holds its own reference to the slab.
    /// </summary>
    public Payload Reserve(int length, out Span<byte> room)
    {
        if (_slab is null || _slab.Bytes.Length - _used < length)
        {
            Close();
            _slab = pool.Rent(Math.Max(slabBytes, length));
            _used = 0;
        }

        room = _slab.Bytes.AsSpan(_used, length);
        var payload = new Payload(_slab, _used, length);
        payload.Retain();
        _used += length;
        return payload;
    }

    /// <summary>Releases the slab that is being filled.</summary>
    public void Close()
    {
        _slab?.Release();
        _slab = null;
    }
}
