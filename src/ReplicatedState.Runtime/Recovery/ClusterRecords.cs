using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>
/// Rebuilds the cluster's records from the log of a node that isn't running: from the snapshot of the system group and every entry after
/// it, committed or not.
/// </summary>
internal sealed class ClusterRecords : IApplyObserver
{
    private const int WindowEntries = 64;
    private const long WindowBytes = 1024 * 1024;

    /// <summary>A replica of the system group that has applied nothing.</summary>
    public static GroupMachine NewReplica() =>
        new(GroupId.System, StateMachineDefinition.Of<SystemMachine>(), GroupGenesis.System, new ClusterRecords());

    /// <summary>Rebuilds the records up to and including the entry at <paramref name="last"/>.</summary>
    /// <exception cref="StorageFailedException">The records can't be rebuilt; the message says why.</exception>
    public static SystemState At(ILogStore store, SnapshotStore snapshots, ulong last)
    {
        StoredGroup stored = store.Load(GroupId.System);
        using InvariantCultureScope culture = InvariantCultureScope.Enter();
        GroupMachine group = NewReplica();
        if (stored.Snapshot.Index > 0)
        {
            StoredSnapshot file = snapshots.Find(GroupId.System, stored.Snapshot.Position)
                ?? throw new StorageFailedException(
                    $"The snapshot of the system group at {stored.Snapshot.Position} is missing. "
                    + "Put the file back, recover another node's directory, or restore a backup.");
            using SnapshotContent content = snapshots.OpenContent(file);
            group.ReadSnapshot(content.Bytes);
        }

        var window = new Entry[WindowEntries];
        while (group.AppliedIndex < last)
        {
            int wanted = (int)Math.Min(WindowEntries, last - group.AppliedIndex);
            int count = store.Read(GroupId.System, group.AppliedIndex + 1, window.AsSpan(0, wanted), WindowBytes);
            for (int i = 0; i < count; i++)
            {
                if (!group.Apply(window[i]))
                    throw new StorageFailedException($"The cluster's records can't be rebuilt: {group.HaltReason}");
            }
        }

        return ((SystemMachine)group.Machine).State;
    }

    void IApplyObserver.OnApplied(ulong index, ulong term, in NodeReply reply)
    {
        // No client waits for a reply.
    }

    void IApplyObserver.OnTimerFired(ulong index, TimerId timer, in NodeReply reply)
    {
        // The system machine sets no timers.
    }

    void IApplyObserver.OnCommandFailed(ulong index, Exception exception)
    {
        // The command failed in the same way on every node, and left the state unchanged.
    }

    void IApplyObserver.OnHalted(ulong index, string reason, Exception? cause)
    {
        // At reports the machine's HaltReason.
    }
}
