using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Persistence;
using ReplicatedState.Runtime.Space;

namespace ReplicatedState.Runtime;

/// <summary>
/// Frees the memory that an idle node keeps for reuse, and lets its log store look for work (<c>advanced.gc_interval</c>). Owned by the
/// supervisor.
/// </summary>
internal sealed class Maintenance(NodeContext node, SlabPool slabs, StorageWorker storage, DiskSpace space)
{
    private long _lastMs = node.Clock.MonotonicMs;

    /// <summary>Does the maintenance if it is due.</summary>
    public void Look(long nowMs)
    {
        // A store looks for work after writes, and a node without space has none.
        if (space.IsLow)
            storage.MaintainSoon();
        long interval = node.Options.Advanced.MaintenanceIntervalMs;
        if (interval == 0 || nowMs - _lastMs < interval)
            return;
        _lastMs = nowMs;
        slabs.FreeUnused();
        storage.MaintainSoon();
    }
}
