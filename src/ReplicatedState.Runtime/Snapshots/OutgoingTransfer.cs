using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Snapshots;

/// <summary>The transfer of a snapshot to a follower. Owned by the snapshot worker.</summary>
internal sealed class OutgoingTransfer(
    ulong number, ulong term, ISnapshotClient client, RaftId to, StoredSnapshot snapshot, IStorageFile file) : IDisposable
{
    private const int SilenceMsMin = 1000;
    private const int SilenceMsMax = 10_000;
    private const int ReofferAfterArrivalMs = 5000;
    private long _answeredAtMs;
    private long _answerGapMs;

    /// <summary>The number that distinguishes this transfer's messages from those of any other.</summary>
    public ulong Number { get; } = number;

    /// <summary>The term in which this node leads the group.</summary>
    public ulong Term { get; } = term;

    public ISnapshotClient Client { get; } = client;

    public RaftId To { get; } = to;

    public StoredSnapshot Snapshot { get; } = snapshot;

    public IStorageFile File { get; } = file;

    public LogPosition Position => Snapshot.Header.Meta.Position;

    /// <summary>Whether the follower has answered the offer. No chunk is sent before.</summary>
    public bool IsAccepted { get; set; }

    /// <summary>Whether the follower has answered at all.</summary>
    public bool WasAnswered => _answeredAtMs > 0;

    /// <summary>The number of bytes that the follower has confirmed.</summary>
    public long Acknowledged { get; set; }

    /// <summary>The number of bytes that were handed to the network.</summary>
    public long Sent { get; set; }

    /// <summary>True if the follower has the whole file. It then checks and installs it, which has no time limit.</summary>
    public bool HasArrived => Acknowledged == Snapshot.SizeBytes;

    /// <summary>
    /// When the follower last made progress; once it has the whole file, when it was last connected. At first, when the transfer began.
    /// </summary>
    public long ProgressAtMs { get; set; }

    /// <summary>When the last chunk was sent. The transfer that has waited longest gets the rate first.</summary>
    public long SentAtMs { get; set; } = long.MinValue;

    /// <summary>How long it took to check the file before it was offered.</summary>
    public long CheckMs { get; init; }

    /// <summary>The pause before the whole file is checked again in vain, which may take a tenth of the worker's time.</summary>
    public long RestMs => 9 * CheckMs;

    /// <summary>When the progress was last logged. At first, when the transfer began.</summary>
    public long LoggedAtMs { get; set; }

    /// <summary>When the file was last offered.</summary>
    public long OfferedAtMs { get; set; }

    /// <summary>
    /// When the offer is repeated, because a message may have been lost. While chunks are under way, that takes a silence of twice the
    /// time between the last two answers: chunks that are sent again too early would fill a slow link with duplicates.
    /// </summary>
    public long ReofferAtMs => HasArrived
        ? OfferedAtMs + ReofferAfterArrivalMs
        : Math.Max(SilentSinceMs, OfferedAtMs) + (IsAccepted ? Math.Clamp(2 * _answerGapMs, SilenceMsMin, SilenceMsMax) : SilenceMsMin);

    private long SilentSinceMs => Math.Max(_answeredAtMs, ProgressAtMs);

    /// <summary>Notes an answer of the follower, with or without progress.</summary>
    public void OnAnswer(long nowMs) => (_answerGapMs, _answeredAtMs) = (nowMs - SilentSinceMs, nowMs);

    /// <inheritdoc/>
    public void Dispose() => File.Dispose();
}
