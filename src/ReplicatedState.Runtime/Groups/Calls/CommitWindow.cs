using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Limits the bytes that wait in a leader's log for their commit, by the group's own limit and that of its shard. Owned by the shard.
/// </summary>
/// <remarks>The own limit is for a group whose commits are slower than the others', for example because its voters lag.</remarks>
internal sealed class CommitWindow(NodeContext node, GroupId group, RaftCore core, CommitTurns turns)
{
    /// <summary>About what an entry takes besides its command.</summary>
    private const int HeaderBytes = 32;

    private readonly Queue<Batch> _batches = new();
    private readonly CommitLimit _own = new(node);
    private readonly CommitLimit _shared = turns.Limit;

    /// <summary>The part of the uncommitted bytes that counts in the shard's limit: the newest.</summary>
    private long _sharedBytes;

    private long _overdueAtMs;

    /// <summary>The last index that is committed and on this node's disk, so that it can be applied.</summary>
    public ulong Committed => Math.Min(core.Status.HardState.Commit, core.Status.Durable.Index);

    /// <summary>Whether commands wait because other groups have taken most of the shard's room.</summary>
    public bool AwaitsOthers => turns.IsInLine(group) && _shared.Bytes > 2 * _sharedBytes;

    /// <summary>Whether commands wait because the shard leaves room on its links for a voter that lags.</summary>
    public bool AwaitsVoter => turns.IsInLine(group) && turns.Headroom.IsKept;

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
    public long RoomFor(long wantedBytes) => Math.Min(_own.Room, turns.RoomFor(group, _own.Bytes, wantedBytes, NowMs));

    /// <summary>Commands wait for room. If the shard's limit holds them up, the shard advances the group when its turn has come.</summary>
    public void AwaitRoom()
    {
        if (_own.Room > 0)
            turns.Join(group);
    }

    /// <summary>How long the uncommitted bytes and so many more take to commit; 0 unless commits have lately been the limit.</summary>
    public double MsUntilCommitted(long moreBytes) =>
        Math.Max(_own.MsFor(_own.Bytes + moreBytes, NowMs), _shared.MsFor(_shared.Bytes + moreBytes, NowMs));

    /// <summary>The core has accepted a batch of calls that takes so much room.</summary>
    public void OnAppended(ulong lastIndex, long bytes)
    {
        _batches.Enqueue(new Batch(lastIndex, bytes, _own.OnAppended(bytes, NowMs), _shared.OnAppended(bytes, NowMs)));
        if (_sharedBytes == 0)
            (turns.BusyGroups, _overdueAtMs) = (turns.BusyGroups + 1, NowMs + _shared.OverdueMs);
        _sharedBytes += bytes;
    }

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
            _shared.OnCommitted(batch.Shared, batch.Bytes, NowMs);
            _overdueAtMs = NowMs + _shared.OverdueMs;
        }

        // A group that can't commit mustn't keep the room of the others.
        ShareAtMost(NowMs < _overdueAtMs ? _own.Bytes : 0);
    }

    /// <summary>Frees the room of all batches.</summary>
    public void Clear()
    {
        _batches.Clear();
        _own.Release(_own.Bytes);
        ShareAtMost(0);
    }

    /// <summary>Frees the room that a burst has left.</summary>
    public void TrimExcess()
    {
        if (_batches.Capacity > BurstEnd.KeptItems)
            _batches.TrimExcess();
    }

    private void ShareAtMost(long bytes)
    {
        if (_sharedBytes <= bytes)
            return;
        _shared.Release(_sharedBytes - bytes);
        _sharedBytes = bytes;
        if (bytes == 0)
            turns.BusyGroups--;
    }

    private readonly record struct Batch(ulong LastIndex, long Bytes, CommitLimit.Start Own, CommitLimit.Start Shared);
}
