using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Space;

/// <summary>
/// The actor that checks the free space of the data directory, so that the node refuses writes early instead of failing during one. It has
/// a thread of its own, because a disk that hangs must not hold up the supervisor's heartbeats.
/// </summary>
/// <remarks>
/// Below the threshold, the node accepts no proposals, entries or snapshots, states the reason, and deletes its reserve file. It still
/// votes and answers queries. It resumes only at one and a half times the threshold; otherwise it would switch with every snapshot that is
/// written or deleted. A write that fails for lack of space stops the node all the same, like any other failed write.
/// <para>
/// A quota doesn't show in the free space. If the reserve file can't grow because of one, the node accepts no writes until it is restarted:
/// another attempt would use up the space that is left.
/// </para>
/// </remarks>
internal sealed class SpaceWatch(NodeContext node, DiskSpace space, DataDirectory directory, IEntropy entropy) : IActor
{
    private readonly SpaceReserve _reserve = new(directory.Disk, entropy, directory.ReservePath);
    private IWakeHandle? _wake;

    /// <inheritdoc/>
    public string Name => "space";

    /// <summary>Starts the actor.</summary>
    public void Start(IScheduler scheduler)
    {
        _wake = scheduler.Add(this);
        _wake.Wake();
    }

    /// <summary>Stops writes because the device refused one for lack of space, whatever free space it reports.</summary>
    public void OnRefused(string refusal)
    {
        space.IsOverQuota = true;
        _reserve.GiveUp();
        space.Refusal = $"Node {node.Options.Name} takes no writes, because the device of {directory.Path} has no room, "
            + $"although it shows some: {refusal} Make room and restart the node; until then it votes and answers queries.";
        node.Log.SpaceLow(space.Refusal);
    }

    /// <inheritdoc/>
    public bool RunOnce()
    {
        if (node.IsStopped)
            return false;
        try
        {
            _wake!.WakeAt(node.Clock.MonotonicMs + node.Options.Storage.SpaceCheckIntervalMs);
            Check();
        }
        catch (Exception failure)
        {
            node.Fail($"The check of the free space failed: {failure.Message}", failure);
        }

        return false;
    }

    private void Check()
    {
        if (!node.IsStopped && !directory.HasIdentity)
        {
            // Writes to deleted files succeed, and are gone when the process ends.
            node.Fail(
                $"The node's files in {directory.Path} were deleted while it ran, or moved: node.json is gone. If the directory was "
                + $"renamed or unmounted, put it back and start the node. {Advice.ReplaceNode}",
                null);
            return;
        }

        // Read the size each time: a device may be enlarged while the node runs.
        SpaceMarks marks = SpaceMarks.Of(node.Options.Storage, directory.Disk.TotalBytes(directory.Path));
        if (marks.LowBytes == 0)
        {
            _reserve.Approach(0);
            return;
        }

        long free = directory.Disk.FreeBytes(directory.Path);
        if (space.IsOverQuota)
        {
            (space.FreeBytes, space.LowBytes) = (0, marks.LowBytes);
            return;
        }

        if (free < marks.LowBytes)
            OnLow(free, marks);
        else if (free >= marks.ResumeBytes)
            OnEnough(free, marks);
        space.FreeBytes = directory.Disk.FreeBytes(directory.Path);
        space.LowBytes = marks.LowBytes;
    }

    private void OnLow(long free, in SpaceMarks marks)
    {
        if (space.IsLow)
            return;
        space.FreeBytes = free;

        // Refuse writes first, so that the space of the reserve is left for votes, snapshots and compaction.
        space.Refusal =
            $"Node {node.Options.Name} takes no writes: the free space on the device of {directory.Path} fell below "
            + $"{marks.LowBytes} bytes (storage.low_space). Make room; it resumes when {marks.ResumeBytes} are free.";
        string lack = space.PresentLack!;
        long freed = _reserve.GiveUp();
        node.Log.SpaceLow(freed == 0 ? lack : $"{lack} The reserve of {freed} bytes is given up for votes, snapshots and compaction.");
    }

    private void OnEnough(long free, in SpaceMarks marks)
    {
        if (space.IsLow)
        {
            space.Refusal = null;
            node.Log.SpaceBack(free);
        }

        try
        {
            _reserve.Approach(marks.ReserveBytes);
        }
        catch (StorageFailedException refusal) when (refusal.IsOutOfSpace)
        {
            OnRefused(refusal.Message);
        }
        catch (StorageFailedException shortage) when (shortage.IsOutOfDescriptors)
        {
            // The log's files are open, so the node can go on. The reserve grows at a later check.
        }
    }
}
