using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Memory;

namespace ReplicatedState.Runtime.Requests;

/// <summary>
/// Slabs for clients' messages: one for each message, shared by the payloads of all its calls. It returns to the pool when the last of them
/// is released. Safe for concurrent use.
/// </summary>
public sealed class RequestSlabs : IPayloadPool
{
    private readonly SlabPool _slabs = new(keptBytesMax: 16 * 1024 * 1024);

    private RequestSlabs()
    {
    }

    /// <summary>The pool of this process. It is static because marshallers are.</summary>
    public static RequestSlabs Shared { get; } = new();

    /// <summary>A slab with one reference and at least this many bytes.</summary>
    public PayloadSlab Rent(int size) => _slabs.Rent(size);

    /// <inheritdoc/>
    public void Return(PayloadSlab slab) => _slabs.Return(slab);

    /// <inheritdoc cref="SlabPool.FreeUnused"/>
    internal void FreeUnused() => _slabs.FreeUnused();
}
