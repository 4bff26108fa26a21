using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace ReplicatedState.Benchmarks;

/// <summary>Shows DotNext's log a snapshot only when it is some entries old, so that followers that lag a little get entries.</summary>
/// <remarks>
/// Otherwise they install snapshots, which costs time. In 6.12, an installation can also fail a follower's log for good with a
/// <c>MissingPageException</c>. The leader then sends the snapshot again with every round of reads.
/// </remarks>
internal sealed class TrailingSnapshots(IStateMachine machine) : IStateMachine
{
    private const int TrailingEntries = 50_000;

    public ISnapshot? Snapshot { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); } = machine.Snapshot;

    public ValueTask<long> ApplyAsync(LogEntry entry, CancellationToken token)
    {
        if (entry.IsSnapshot)
            return InstallAsync(entry, token);
        if (machine.Snapshot is { } newest && entry.Index == newest.Index + TrailingEntries)
            Snapshot = newest;
        return machine.ApplyAsync(entry, token);
    }

    public ValueTask ReclaimGarbageAsync(long watermark, CancellationToken token) => machine.ReclaimGarbageAsync(watermark, token);

    private async ValueTask<long> InstallAsync(LogEntry snapshot, CancellationToken token)
    {
        long index = await machine.ApplyAsync(snapshot, token);
        Snapshot = machine.Snapshot;
        return index;
    }
}
