using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Memory;

namespace ReplicatedState.Runtime.Wire;

/// <summary>The entries of one received frame. Their payloads are copied once, from the transport's memory into slabs.</summary>
/// <remarks>Each message has its own slab. In a shared one, a quiet group's small entry would keep another group's large ones.</remarks>
internal sealed class InboundEntries(SlabPool pool)
{
    private const int KeptMax = 4096;
    private readonly List<PayloadSlab> _slabs = [];
    private Entry[] _entries = new Entry[64];
    private int _used;
    private int _slabUsed;

    /// <summary>Space for a message's entries and their payloads; valid until <see cref="Clear"/>.</summary>
    public Memory<Entry> Rent(int count, int payloadBytes)
    {
        if (payloadBytes > 0)
            _slabs.Add(pool.Rent(payloadBytes));
        _slabUsed = 0;
        if (_entries.Length - _used < count)
        {
            // Earlier slices stay valid, because they refer to the old array.
            _entries = new Entry[Math.Max(_entries.Length * 2, count)];
            _used = 0;
        }

        Memory<Entry> room = _entries.AsMemory(_used, count);
        _used += count;
        return room;
    }

    /// <summary>Copies a payload out of the frame. It lives until <see cref="Clear"/>, or as long as a reference is retained.</summary>
    public Payload Copy(ref WireReader reader, int length)
    {
        if (length == 0)
            return Payload.Empty;
        PayloadSlab slab = _slabs[^1];
        reader.CopyTo(slab.Bytes.AsSpan(_slabUsed, length));
        var payload = new Payload(slab, _slabUsed, length);
        _slabUsed += length;
        return payload;
    }

    /// <summary>Releases entries and payloads.</summary>
    public void Clear()
    {
        if (_entries.Length > KeptMax)
            _entries = new Entry[64];
        else
            Array.Clear(_entries, 0, _used);
        _used = 0;
        foreach (PayloadSlab slab in _slabs)
            slab.Release();
        _slabs.Clear();
    }
}
