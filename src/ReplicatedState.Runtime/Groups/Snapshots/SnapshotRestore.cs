using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Builds a new machine from a snapshot, while the group's current machine, if any, continues to answer.</summary>
/// <param name="files">The snapshot files.</param>
/// <param name="group">The group.</param>
/// <param name="machines">Makes machines of the group; null if this binary lacks the machine.</param>
/// <param name="meta">Which snapshot.</param>
/// <param name="received">Its file, if it was just received and checked; null if it is on the disk from an earlier run.</param>
/// <param name="wholeLog">
/// The store, if the log reaches back to the first entry, so that the state can be rebuilt without the snapshot.
/// </param>
internal sealed class SnapshotRestore(
    SnapshotStore files, GroupId group, MachineSource? machines, SnapshotMeta meta, StoredSnapshot? received, ILogStore? wholeLog)
    : MachineTask
{
    /// <summary>The end of the log when the attempt began.</summary>
    public required ulong LastIndex { get; init; }

    /// <summary>Set while the old state is still in the heap: ends the attempt before the heap is full.</summary>
    public HeapGuard? Guard { get; init; }

    /// <summary>Set if the old state was dropped for this attempt: frees it first.</summary>
    public HeapGuard? Collector { get; init; }

    /// <summary>Whether the <see cref="Guard"/> has ended the attempt. That says nothing about the snapshot.</summary>
    public bool LacksRoom { get; private set; }

    /// <summary>The snapshot's size.</summary>
    public long Bytes { get; private set; }

    /// <summary>
    /// The machine at the snapshot's index. If the snapshot can't be read and the whole log can be replayed, a new machine before the first
    /// entry, except in the system group. Null if the binary lacks the machine, or there is no state.
    /// </summary>
    public GroupMachine? Machine { get; private set; }

    /// <summary>Why the snapshot can't be read; null if it was read.</summary>
    public string? Flaw { get; private set; }

    /// <summary>Whether the file is damaged, so that another copy of the same snapshot could be read.</summary>
    public bool IsDamaged { get; private set; }

    /// <inheritdoc/>
    /// <remarks>If the system group's snapshot is lost and its log was compacted, the node knows no members, so this throws.</remarks>
    /// <exception cref="StorageFailedException">That snapshot is missing.</exception>
    /// <exception cref="InvalidSnapshotException">That snapshot is damaged.</exception>
    public override void Run()
    {
        Collector?.Collect();
        try
        {
            IsDamaged = true;
            StoredSnapshot file = received ?? files.Find(group, meta.Position) ?? throw Missing();
            IsDamaged = false;
            Bytes = file.SizeBytes;
            if (machines is not null)
                Machine = Read(machines.New(), file);
        }
        catch (Exception error) when (Guard is not null && HeapGuard.Explains(error))
        {
            (LacksRoom, IsDamaged) = (true, false);
        }
        catch (InvalidSnapshotException unreadable) when (group != GroupId.System)
        {
            Flaw = unreadable.Message;
            if (wholeLog is not null && machines is { CanReplayWholeLog: true })
                Machine = machines.New();
        }
        catch (InvalidSnapshotException lost) when (IsDamaged && wholeLog is not null)
        {
            ClusterRecords.RefuseOlderLog(files, meta.Position, LastIndex);

            // Replayed here and not by the group, so that the node never acts on records that are older than the snapshot.
            Flaw = lost.Message;
            Machine = machines!.New();
            Machine.ReadSnapshot(ClusterRecords.SnapshotAt(wholeLog, meta.Index));
        }
    }

    /// <inheritdoc/>
    public override void Abandon(string why)
    {
        // No call waits for the restore, and the file stays.
    }

    private Exception Missing() => group == GroupId.System && wholeLog is null
        ? new StorageFailedException(
            $"The snapshot of group {group} at {meta.Position} is missing. Put the file back. {Advice.ReplaceNode}")
        : new InvalidSnapshotException($"The file of the snapshot at {meta.Position} is missing (is snap/ mounted?)");

    private GroupMachine Read(GroupMachine machine, StoredSnapshot file)
    {
        using (SnapshotContent content = files.OpenContent(file))
            machine.ReadSnapshot(Guard?.Watch(content.Bytes) ?? content.Bytes);
        Invariant.Holds(machine.AppliedIndex == meta.Index, "a snapshot holds the state of the index that it names");
        return machine;
    }
}
