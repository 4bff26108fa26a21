using System.Text;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>A replica of a group outside of any cluster. It applies entries as a node does, and tells what they answer.</summary>
internal sealed class OfflineReplica : IApplyObserver
{
    private SavedAnswer _answer;

    /// <summary>Begins at a snapshot, or without one before the first entry.</summary>
    /// <exception cref="InvalidSnapshotException">The machine can't read the snapshot.</exception>
    public OfflineReplica(ClusterGroup group, StateMachineDefinition definition, IStorageFile? snapshot, HeapGuard? heap = null)
    {
        using InvariantCultureScope culture = InvariantCultureScope.Enter();
        Machine = new GroupMachine(group.Id, definition, group.Genesis, this) { Heap = heap };
        if (snapshot is null)
            return;
        // A view, so that the caller's file stays open.
        using var content = new SnapshotContent(new BackupPart(snapshot, 0, snapshot.Length));
        Machine.ReadSnapshot(content.Bytes);
    }

    public GroupMachine Machine { get; }

    /// <summary>What the machine threw during the last entry; null if nothing.</summary>
    public Exception? Thrown { get; private set; }

    /// <summary>How many timers fired before the last entry.</summary>
    public int TimersFired { get; private set; }

    /// <summary>Applies the next entry; null if the machine halts.</summary>
    public SavedAnswer? Apply(in Entry entry)
    {
        using InvariantCultureScope culture = InvariantCultureScope.Enter();
        (Thrown, TimersFired) = (null, 0);
        return Machine.Apply(entry) ? _answer : null;
    }

    public UInt128 ComputeStateHash()
    {
        using InvariantCultureScope culture = InvariantCultureScope.Enter();
        return Machine.ComputeStateHash();
    }

    void IApplyObserver.OnApplied(ulong index, ulong term, in NodeReply reply)
    {
        ReadOnlySpan<byte> bytes = reply.Status switch
        {
            ReplyStatus.Ok => reply.Body,
            ReplyStatus.Rejected => Encoding.UTF8.GetBytes($"{reply.Code}: {reply.Message}"),
            _ => Encoding.UTF8.GetBytes(reply.Code ?? ""),
        };
        _answer = new((ulong)Machine.ApplyHash, reply.Status, bytes.Length <= SavedAnswer.ReplyBytesMax ? bytes.ToArray() : null);
    }

    void IApplyObserver.OnTimerFired(ulong index, TimerId timer, in NodeReply reply) => TimersFired++;

    void IApplyObserver.OnCommandFailed(ulong index, Exception exception) => Thrown = exception;

    void IApplyObserver.OnHalted(ulong index, string reason, Exception? cause) => Thrown = cause;
}
