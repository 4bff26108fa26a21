using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Persistence;
using ReplicatedState.Runtime.Space;

namespace ReplicatedState.Runtime;

/// <summary>
/// Frees the memory that the node hasn't needed for a while. After <c>advanced.gc_interval</c> it frees all that is kept for reuse, and
/// lets the log store look for work. Owned by the supervisor.
/// </summary>
internal sealed class Maintenance(NodeContext node, SlabPool slabs, StorageWorker storage, DiskSpace space)
{
    private long _lastMs = node.Clock.MonotonicMs;
    private long _trimmedMs = node.Clock.MonotonicMs;

    /// <summary>Does the maintenance if it is due.</summary>
    public void Look(long nowMs)
    {
        // A store looks for work after writes, and a node without space has none.
        if (space.IsLow)
            storage.FreeSpaceSoon();
        if (nowMs - _trimmedMs >= MemoryBudget.TrimIntervalMs)
            Trim(nowMs);
        long interval = node.Options.Advanced.MaintenanceIntervalMs;
        if (interval == 0 || nowMs - _lastMs < interval)
            return;
        _lastMs = nowMs;
        slabs.FreeUnused();
        storage.MaintainSoon();
    }

    private void Trim(long nowMs)
    {
        _trimmedMs = nowMs;
        slabs.Trim();

        // A store may free memory by writing it to the disk.
        if (!space.IsLow)
            storage.TrimSoon();
    }
}
