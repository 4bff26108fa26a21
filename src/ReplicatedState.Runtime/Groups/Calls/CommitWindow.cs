using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Limits the bytes that wait in a leader's log for their commit, by the group's own limit and that of its node. Owned by the shard.
/// </summary>
/// <remarks>The own limit is for a group whose commits are slower than the others', for example because its voters lag.</remarks>
internal sealed class CommitWindow(NodeContext node, RaftCore core, CommitTurns turns, CommitTurns.Place place)
{
    /// <summary>About what an entry takes besides its command.</summary>
    private const int HeaderBytes = 32;

    private readonly Queue<Batch> _batches = new();
    private readonly CommitLimit _own = new(node);

    /// <summary>The last index that is committed and on this node's disk, so that it can be applied.</summary>
    public ulong Committed => Math.Min(core.Status.HardState.Commit, core.Status.Durable.Index);

    /// <summary>Whether commands wait because other groups have taken most of the node's room.</summary>
    public bool AwaitsOthers => place.IsInLine && turns.Bytes > 2 * place.Bytes;

    /// <summary>Whether commands wait because the node leaves room on its links for a voter that lags.</summary>
    public bool AwaitsVoter => place.IsInLine && turns.KeepsHeadroom;

    private long NowMs => core.Clock.MonotonicMs;

    /// <summary>The room that a call takes.</summary>
    public static long SizeOf(NodeRequest call) => HeaderBytes + call.Payload.Length;

    /// <summary>The room that some calls take.</summary>
    public static long SizeOf(ReadOnlySpan<NodeRequest> calls)
    {
        long bytes = 0;
        foreach (NodeRequest call in calls)
            bytes += SizeOf(call);
        return bytes;
    }

    /// <summary>The bytes that may follow now, if so many wait. The last command may exceed them, so that one of any size passes.</summary>
    public long RoomFor(long wantedBytes) => Math.Min(_own.Room, turns.RoomFor(place, _own.Bytes, wantedBytes, NowMs));

    /// <summary>Commands wait for room. If the node's limit holds them up, the shard advances the group when its turn has come.</summary>
    public void AwaitRoom()
    {
        if (_own.Room > 0)
            turns.Join(place);
    }

    /// <summary>How long the uncommitted bytes and so many more take to commit; 0 unless commits have lately been the limit.</summary>
    public double MsUntilCommitted(long moreBytes) =>
        Math.Max(_own.MsFor(_own.Bytes + moreBytes, NowMs), turns.MsFor(turns.Bytes + moreBytes, NowMs));

    /// <summary>The core has accepted a batch of calls that takes so much room.</summary>
    public void OnAppended(ulong lastIndex, long bytes) =>
        _batches.Enqueue(new Batch(lastIndex, bytes, _own.OnAppended(bytes, NowMs), turns.OnAppended(place, bytes, NowMs)));

    /// <summary>Frees the room of the batches that can be applied, or of all if this node doesn't lead.</summary>
    public void Update()
    {
        if (_batches.Count == 0)
            return;
        if (core.Role != RaftRole.Leader)
        {
            Clear();
            return;
        }

        for (ulong committed = Committed; _batches.TryPeek(out Batch batch) && batch.LastIndex <= committed; _batches.Dequeue())
        {
            _own.Release(batch.Bytes);
            _own.OnCommitted(batch.Own, batch.Bytes, NowMs);
            turns.OnCommitted(place, batch.Shared, batch.Bytes, _own.Bytes, NowMs);
        }
    }

    /// <summary>Frees the room of all batches.</summary>
    public void Clear()
    {
        _batches.Clear();
        _own.Release(_own.Bytes);
        turns.Release(place);
    }

    /// <summary>Frees the room that a burst has left.</summary>
    public void TrimExcess()
    {
        if (_batches.Capacity > BurstEnd.KeptItems)
            _batches.TrimExcess();
    }

    private readonly record struct Batch(ulong LastIndex, long Bytes, CommitLimit.Start Own, CommitLimit.Start Shared);
}
