using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The bytes that disks and links commit in a short time, learnt from the commits of one group or of a whole node.</summary>
/// <remarks>
/// Each commit gives a rate: the bytes committed since its batch was appended, over the time since the commit before those. A quick commit
/// can only raise estimate and limit, because the load may have been too light to show more. A slow commit of many bytes replaces them.
/// </remarks>
internal sealed class CommitLimit(NodeContext node)
{
    /// <summary>Until commits have shown more. A burst of small commands fits, so it takes one round trip.</summary>
    private const long FirstBytes = 2 * 1024 * 1024;

    /// <summary>If syncs take long whatever their size, only large batches keep up with the commands.</summary>
    private const long LeastBytes = 256 * 1024;

    /// <summary>A commit proves at most this many times its bytes. Links and disks that were idle pass small bursts faster.</summary>
    private const int Growth = 4;

    /// <summary>A busy disk can take longer than half of a short election timeout, however little it writes.</summary>
    private const long TargetMsMin = 500;

    /// <summary>How long after the limit was last reached the estimate counts as the capacity, and not just as the load.</summary>
    private const long TrustMs = 30_000;

    private double _bytesPerMs = double.PositiveInfinity;
    private long _committedBytes;
    private long _progressAtMs;
    private long _trustedUntilMs = long.MinValue;

    /// <summary>The bytes that wait for their commit.</summary>
    public long Bytes { get; private set; }

    /// <summary>The limit.</summary>
    public long BytesMax { get; private set; } = FirstBytes;

    /// <summary>The bytes that may follow now. The last command may exceed them, so that one of any size passes.</summary>
    /// <remarks>A small rest doesn't count, because a few commands at a time would take a sync each.</remarks>
    public long Room => BytesMax is var max && max - Bytes >= max / 8 ? max - Bytes : 0;

    /// <summary>A commit that takes longer than this waits for more than the present <see cref="Bytes"/>.</summary>
    public long OverdueMs => Math.Max(4 * TargetMs, (long)(2 * Bytes / _bytesPerMs));

    private long TargetMs => Math.Max(TargetMsMin, node.Options.Raft.ElectionTimeoutMinMs / 2);

    /// <summary>How long the commit of so many bytes can be expected to take; 0 unless commits have lately been the limit.</summary>
    public double MsFor(long bytes, long nowMs) => nowMs < _trustedUntilMs ? bytes / _bytesPerMs : 0;

    /// <summary>Counts a batch. The caller passes the result to <see cref="OnCommitted"/>.</summary>
    public Start OnAppended(long bytes, long nowMs)
    {
        if (Bytes == 0)
            _progressAtMs = nowMs;
        Bytes += bytes;
        if (Room == 0)
            _trustedUntilMs = nowMs + TrustMs;
        return new Start(nowMs, Bytes, _committedBytes, _progressAtMs);
    }

    /// <summary>Frees the room of bytes that are committed, or that nobody waits for.</summary>
    public void Release(long bytes) => Bytes -= bytes;

    /// <summary>Learns from the commit of a batch.</summary>
    public void OnCommitted(in Start start, long bytes, long nowMs)
    {
        (_committedBytes, _progressAtMs) = (_committedBytes + bytes, nowMs);
        long movedBytes = _committedBytes - start.CommittedBytes;
        double rate = (double)movedBytes / Math.Max(1, nowMs - start.ProgressAtMs);

        // A slow commit of a few bytes was a pause, which says nothing about the rate.
        bool isLimit = nowMs - start.AtMs > TargetMs && movedBytes >= LeastBytes / 2;
        _bytesPerMs = isLimit ? rate : Math.Max(_bytesPerMs, rate);
        long provenBytes = Math.Max(BytesMax, Growth * Math.Min(start.Bytes, movedBytes));
        BytesMax = (long)Math.Clamp(rate * TargetMs, isLimit ? LeastBytes : BytesMax, provenBytes);
    }

    /// <summary>How far the commits were when a batch was appended.</summary>
    public readonly record struct Start(long AtMs, long Bytes, long CommittedBytes, long ProgressAtMs);
}
