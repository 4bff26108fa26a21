using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.SystemGroup;

/// <summary>
/// Rebuilds the cluster's records outside of a running group: from the snapshot of the system group and every entry after it, committed or
/// not. A log that reaches back to its first entry needs no snapshot.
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
        GroupMachine group = NewReplica();
        if (stored.Snapshot.Index > 0 && FindSnapshot(stored, snapshots) is { } file)
        {
            using InvariantCultureScope culture = InvariantCultureScope.Enter();
            using SnapshotContent content = snapshots.OpenContent(file);
            group.ReadSnapshot(content.Bytes);
        }

        Apply(store, group, last);
        return ((SystemMachine)group.Machine).State;
    }

    /// <summary>Computes the content of the snapshot at an index from a log that reaches back to its first entry.</summary>
    /// <exception cref="StorageFailedException">The records can't be rebuilt; the message says why.</exception>
    public static ReadOnlySequence<byte> SnapshotAt(ILogStore store, ulong index)
    {
        GroupMachine group = NewReplica();
        Apply(store, group, index);
        var content = new ArrayBufferWriter<byte>();
        group.WriteSnapshot(content);
        return new ReadOnlySequence<byte>(content.WrittenMemory);
    }

    /// <summary>Refuses a log whose snapshot was replaced by one beyond its end. Rebuilding the old one would hide lost entries.</summary>
    /// <remarks>A newer file within the log proves nothing: a node writes one after a rebuild, and records it only later.</remarks>
    public static void RefuseOlderLog(SnapshotStore snapshots, LogPosition named, ulong lastIndex)
    {
        if (!snapshots.Exists(GroupId.System, named) && snapshots.ExistsAbove(GroupId.System, lastIndex))
        {
            throw new StorageFailedException(
                $"The snapshot of the system group at {named} is missing, and a newer one is there, so the log is an older copy. "
                + "Put the right log back, or replace the node. If nobody has touched the log, a crash has interrupted the installation "
                + "of the newer snapshot: move that file away.");
        }
    }

    /// <summary>Returns null if the file is lost, and the log can replace it.</summary>
    private static StoredSnapshot? FindSnapshot(StoredGroup stored, SnapshotStore snapshots)
    {
        RefuseOlderLog(snapshots, stored.Snapshot.Position, stored.LastIndex);
        bool hasWholeLog = stored.Base.Index == 0;
        try
        {
            StoredSnapshot? file = snapshots.Find(GroupId.System, stored.Snapshot.Position);
            return file is not null || hasWholeLog ? file : throw new StorageFailedException(
                $"The snapshot of the system group at {stored.Snapshot.Position} is missing. "
                + "Put the file back, recover another node's directory, or restore a backup.");
        }
        catch (InvalidSnapshotException) when (hasWholeLog)
        {
            return null;
        }
    }

    private static void Apply(ILogStore store, GroupMachine group, ulong last)
    {
        using InvariantCultureScope culture = InvariantCultureScope.Enter();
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
