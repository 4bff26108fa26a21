using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Limits the bytes that wait in a leader's log for their commit to what its disks and links move in a short time. Owned by the shard.
/// </summary>
/// <remarks>
/// Each commit gives a rate: the bytes of its batch and those ahead of it, over the time since the commit before those. A quick commit can
/// only raise the estimate, because the load may have been too light to show more. A slow commit of many bytes replaces it.
/// </remarks>
internal sealed class CommitWindow(NodeContext node, RaftCore core)
{
    /// <summary>Until commits have shown more. A burst of small commands fits, so it takes one round trip.</summary>
    private const long FirstBytes = 2 * 1024 * 1024;

    /// <summary>If syncs take long whatever their size, only large batches keep up with the commands.</summary>
    private const long LeastBytes = 256 * 1024;

    /// <summary>The window exceeds the most bytes that were ever under way by this factor at most.</summary>
    private const int Growth = 4;

    /// <summary>About what an entry takes besides its command.</summary>
    private const int HeaderBytes = 32;

    /// <summary>A busy disk can take longer than half of a short election timeout, however little it writes.</summary>
    private const long TargetMsMin = 500;

    /// <summary>How long after the window was last full the estimate counts as the capacity, and not just as the load.</summary>
    private const long TrustMs = 30_000;

    private readonly Queue<Batch> _batches = new();
    private double _bytesPerMs = double.PositiveInfinity;
    private long _provenBytes = FirstBytes;
    private long _progressAtMs;
    private long _trustedUntilMs = long.MinValue;

    /// <summary>The last index that is committed and on this node's disk, so that it can be applied.</summary>
    public ulong Committed => Math.Min(core.Status.HardState.Commit, core.Status.Durable.Index);

    /// <summary>The bytes of the calls after <see cref="Committed"/>, as of the last <see cref="Update"/>.</summary>
    public long Bytes { get; private set; }

    /// <summary>The bytes that may follow now. The last command may exceed them, so that one of any size passes.</summary>
    public long Room
    {
        get
        {
            // A few commands at a time would take a sync each.
            long bytesMax = (long)Math.Clamp(_bytesPerMs * TargetMs, LeastBytes, _provenBytes);
            return bytesMax - Bytes >= bytesMax / 8 ? bytesMax - Bytes : 0;
        }
    }

    private long TargetMs => Math.Max(TargetMsMin, node.Options.Raft.ElectionTimeoutMinMs / 2);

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

    /// <summary>How long the commit of so many bytes can be expected to take; 0 unless commits have lately been the limit.</summary>
    public double MsFor(long bytes) => core.Clock.MonotonicMs < _trustedUntilMs ? bytes / _bytesPerMs : 0;

    /// <summary>The core has accepted a batch of calls that takes so much room.</summary>
    public void OnAppended(ulong lastIndex, long bytes)
    {
        if (_batches.Count == 0)
            _progressAtMs = core.Clock.MonotonicMs;
        Bytes += bytes;
        _batches.Enqueue(new Batch(lastIndex, bytes, core.Clock.MonotonicMs, Bytes, _progressAtMs));
        if (Room == 0)
            _trustedUntilMs = core.Clock.MonotonicMs + TrustMs;
    }

    /// <summary>Frees the room of the batches that can be applied, or of all if this node doesn't lead.</summary>
    public void Update()
    {
        if (_batches.Count == 0)
            return;
        bool leads = core.Role == RaftRole.Leader;
        ulong committed = leads ? Committed : ulong.MaxValue;
        while (_batches.TryPeek(out Batch batch) && batch.LastIndex <= committed)
        {
            Bytes -= _batches.Dequeue().Bytes;
            if (leads)
                Learn(batch, _progressAtMs = core.Clock.MonotonicMs);
        }
    }

    /// <summary>Frees the room that a burst has left.</summary>
    public void TrimExcess()
    {
        if (_batches.Capacity > BurstEnd.KeptItems)
            _batches.TrimExcess();
    }

    private void Learn(in Batch batch, long nowMs)
    {
        double rate = (double)batch.BytesWithEarlier / Math.Max(1, nowMs - batch.EarlierSinceMs);

        // A slow commit of a few bytes was a pause, which says nothing about the rate.
        bool isLimit = nowMs - batch.AtMs > TargetMs && batch.BytesWithEarlier >= LeastBytes / 2;
        _bytesPerMs = isLimit ? rate : Math.Max(_bytesPerMs, rate);
        _provenBytes = Math.Max(_provenBytes, Growth * batch.BytesWithEarlier);
    }

    private readonly record struct Batch(ulong LastIndex, long Bytes, long AtMs, long BytesWithEarlier, long EarlierSinceMs);
}
